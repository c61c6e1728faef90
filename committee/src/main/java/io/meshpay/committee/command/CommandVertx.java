package io.meshpay.committee.command;

import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.concurrent.TimeUnit;

/** The Vert.x settings of an operator's command that talks to servers. */
public final class CommandVertx {
  /**
   * A command loads most of its classes on the event loop. On a busy machine that takes longer than
   * the 2 s after which Vert.x warns about a blocked thread by default.
   */
  private static final long BLOCKED_SECONDS_MAX = 30;

  private CommandVertx() {}

  /** Returns options for one event loop that creates no cache directory. */
  public static VertxOptions options() {
    return new VertxOptions()
        .setEventLoopPoolSize(1)
        .setMaxEventLoopExecuteTime(BLOCKED_SECONDS_MAX)
        .setMaxEventLoopExecuteTimeUnit(TimeUnit.SECONDS)
        .setWarningExceptionTime(BLOCKED_SECONDS_MAX)
        .setWarningExceptionTimeUnit(TimeUnit.SECONDS)
        .setFileSystemOptions(
            new FileSystemOptions()
                .setFileCachingEnabled(false)
                .setClassPathResolvingEnabled(false));
  }
}
