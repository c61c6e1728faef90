package io.meshpay.site.witness;

import io.meshpay.gateway.replication.LogPresence;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Asks the authorities whether their machines have copies of the log. A silent witness may be
 * stopped, blocked, of release 1.0.0, or may never have run; the authority beside it can tell.
 */
public final class LogSurvey {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final String FIELD = "hasLedgerLog";

  private LogSurvey() {}

  public static LogPresence ask(MachineManifest site, Path data) {
    Path committee = site.machine().services().getFirst().committeeFile(data);
    List<String> origins =
        site.machines().stream()
            .flatMap(each -> each.service("authority").stream())
            .map(MachineManifest.Service::statusUrl)
            .toList();
    List<Page> pages =
        StatusClient.pollAll(
                origins, StatusClient.Credentials.NONE.orTokenBeside(committee), TIMEOUT)
            .join();
    return judge(pages.stream().map(Page::json).toList());
  }

  static LogPresence judge(List<JsonNode> pages) {
    if (pages.stream().anyMatch(each -> each.path(FIELD).asBoolean(false))) {
      return LogPresence.POSSIBLE;
    }
    return 2 * pages.stream().filter(LogSurvey::hasNoCopy).count() > pages.size()
        ? LogPresence.ABSENT
        : LogPresence.POSSIBLE;
  }

  /**
   * The log came with 1.1.0, which lacks the field. No machine can return to an earlier release.
   */
  private static boolean hasNoCopy(JsonNode page) {
    return !page.path(FIELD).asBoolean(true)
        || page.path("version").asString("").matches("(0|1\\.0)\\..*");
  }
}
