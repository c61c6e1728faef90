package io.meshpay.authority.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.FormatGate;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay authority finalize}: raises a single machine's data to the latest format level.
 */
@Command(
    name = "finalize",
    description = {
      "Finalize an upgrade: let the authority write this release's formats.",
      "Afterwards you cannot roll back. The authority may be running, and the command can be repeated."
    })
final class AuthorityFinalizeCommand extends JsonCommand {
  @Mixin private ConfigOption config;

  @Override
  protected int run(Output output) throws OperatorException, CommandFailure {
    AuthorityConfig parsed = config.read();
    if (parsed.cluster() != null) {
      throw CommandFailure.usage(
          "the machines of a cluster are finalized together; run \"meshpay cluster finalize --config %s\""
              .formatted(config));
    }
    DataDirectory.requireStandalone(parsed.data());
    try (FormatGate formats = new FormatGate(parsed.data())) {
      if (formats.isNew()) {
        throw CommandFailure.usage(
            ("data directory %s has no data that this user can read; check --config and your"
                    + " permissions. A new authority starts finalized")
                .formatted(parsed.data()));
      }
      String warning = warning(parsed);
      formats.raise(FormatLevel.LATEST);
      ObjectNode json = formats.level().addTo(Output.object().put("status", "finalized"));
      if (warning != null) {
        output.note("meshpay: warning: " + warning);
        json.put("warning", warning);
      }
      output.result(json, "The upgrade of %s is finalized.".formatted(parsed.name()));
    }
    return ExitCode.DONE;
  }

  /** Returns why the running process may not follow the finalization, or null. */
  private static @Nullable String warning(AuthorityConfig config) throws OperatorException {
    if (DataDirectory.lockHolder(config.data()) == null) {
      return null;
    }
    JsonNode status = status(config);
    if (FormatLevel.LATEST.isReadBy(status)) {
      return null;
    }
    return status.isMissingNode()
        ? "the running authority does not answer on its status port. If it was started before the upgrade, restart it now"
        : "the running authority is still version %s, which cannot use the new formats. Restart it now with this release"
            .formatted(SavedText.printable(status.path("version").asString("unknown")));
  }

  private static JsonNode status(AuthorityConfig config) {
    AuthorityConfig.Http http = config.http();
    String host =
        switch (http.host()) {
          case "0.0.0.0" -> "127.0.0.1";
          case "::" -> "::1";
          default -> http.host();
        };
    try (StatusClient client = http.access().client(host, http.port(), config.committee())) {
      return client.poll("/status", Duration.ofSeconds(5)).join().json();
    } catch (OperatorException unreadableSecrets) {
      return StatusClient.Page.NONE.json();
    }
  }

  @Override
  protected @Nullable CommandFailure failureOf(Exception thrown) {
    return switch (thrown) {
      case OperatorException e when e.isConfiguration() ->
          CommandFailure.usage(FailureText.describe(e));
      case OperatorException e -> CommandFailure.failed(FailureText.describe(e));
      default -> super.failureOf(thrown);
    };
  }
}
