package io.meshpay.site.forwarding;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import io.meshpay.web.site.PublishedStalls;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Polls the gateway for its stalls. A copy on disk lets wallets verify their names after a restart,
 * even while the gateway is down.
 */
public final class StallFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StallFollower.class);
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final int FILE_VERSION = 1;
  private static final int FILE_BYTES_MAX = 4 << 20;

  private final GatewayConnection gateway;
  private final Path file;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("stall-names").daemon().factory());
  private volatile PublishedStalls current;
  private volatile @Nullable String problem;

  /** What the file holds. Only the polling thread uses it. */
  private PublishedStalls saved;

  private StallFollower(GatewayConnection gateway, Path file) {
    this.gateway = gateway;
    this.file = file;
    saved = load(file);
    current = saved;
  }

  /** Reads the copy, and starts polling in the background. */
  public static StallFollower start(GatewayConnection gateway, Path file) {
    StallFollower follower = new StallFollower(gateway, file);
    var _ =
        follower.timer.scheduleWithFixedDelay(
            follower::poll, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    return follower;
  }

  /** Asks the gateway once. */
  public static PublishedStalls fetch(GatewayConnection gateway) throws IOException {
    Reply reply = gateway.call("/till/stall-names", "", "{}", GatewayConnection.TIMEOUT);
    if (reply.status() != 200) {
      throw gateway.unexpected(reply);
    }
    return PublishedStalls.parse(reply.json());
  }

  private static PublishedStalls load(Path file) {
    try {
      JsonNode json = JsonMapper.shared().readTree(InputFile.readWhole(file, FILE_BYTES_MAX));
      if (json.path("version").asInt(0) != FILE_VERSION) {
        throw new IOException("its version is not " + FILE_VERSION);
      }
      return PublishedStalls.parse(json);
    } catch (NoSuchFileException e) {
      return PublishedStalls.NONE;
    } catch (IOException | JacksonException e) {
      LOG.warn(
          "cannot use {}, so held stalls have no names until the gateway responds: {}",
          file,
          FailureText.describe(e));
      return PublishedStalls.NONE;
    }
  }

  private void poll() {
    try {
      PublishedStalls fetched = fetch(gateway);
      current = fetched;
      if (!fetched.equals(saved)) {
        DurableFiles.replace(file, fetched.toJson().put("version", FILE_VERSION) + "\n");
        saved = fetched;
      }
      problem = null;
    } catch (IOException | RuntimeException e) { // An exception would end the schedule.
      String reason = FailureText.describe(e);
      if (!reason.equals(problem) && !timer.isShutdown()) {
        LOG.warn("cannot follow the gateway's stalls: {}", reason);
      }
      problem = reason;
    }
  }

  /** Returns the latest list. */
  public PublishedStalls current() {
    return current;
  }

  /** Returns why the last poll failed, or null if it worked. */
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    timer.close();
  }
}
