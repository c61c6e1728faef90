package io.meshpay.authority.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.KeyFile;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FileOwnership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meshpay authority passphrase}: encrypts an authority's keys with a new passphrase. */
@Command(
    name = "passphrase",
    description = {
      "Set or change the passphrase of a stopped authority's key.",
      "This includes the next keys of approved plans. If the command is interrupted, repeat it."
          + " Earlier copies of the key keep the old passphrase."
    },
    footer = {
      "",
      "Exit codes: 0 changed, 1 the authority is running, 2 wrong passphrase, or invalid usage or files."
    })
final class AuthorityPassphraseCommand extends JsonCommand {
  @Mixin private ConfigOption configOption;
  @Mixin private PassphraseOption passphraseOption;

  @Option(
      names = "--new-passphrase-file",
      required = true,
      paramLabel = "FILE",
      description = "File whose first line is the new passphrase.")
  private Path newFile;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, OperatorException {
    AuthorityConfig config = configOption.read();
    char[] next = Objects.requireNonNull(KeyFile.passphrase(newFile, null));
    char[] old = passphraseOption.read();
    int count;
    try (var _ = lock(config);
        KeyRing keys = new KeyRing(config.key(), old)) {
      count = keys.changePassphrase(next);
    } finally {
      Arrays.fill(next, '\0');
      if (old != null) {
        Arrays.fill(old, '\0');
      }
    }
    output.result(
        Output.object().put("status", "changed").put("keys", count),
        "The key of %s has the new passphrase. Back it up, and destroy the earlier copies."
            .formatted(config.name()));
    return ExitCode.DONE;
  }

  /**
   * A running authority would keep the old passphrase, and could not read its next key in a change.
   */
  private static DirectoryLock lock(AuthorityConfig config)
      throws CommandFailure, IOException, OperatorException {
    Path data = config.data().toRealPath();
    String holder = DirectoryLock.holder(data);
    if (holder != null) {
      throw CommandFailure.failed(
          "%s is in use by process %s; stop it first. Nothing was changed"
              .formatted(config.name(), holder));
    }
    return DirectoryLock.exclusive(data, "data directory")
        .openOrRelease(lock -> {
          // The service user must be able to open lock files that root has just created.
          if (System.getProperty("user.name").equals("root")) {
            FileOwnership.copy(data, data.resolve(DirectoryLock.FILE));
            FileOwnership.copy(data, data.resolve(DirectoryLock.SECOND));
          }
          return lock;
        });
  }

  @Override
  protected @Nullable CommandFailure failureOf(Exception thrown) {
    if (thrown instanceof OperatorException e) {
      return e.isConfiguration()
          ? CommandFailure.input("BAD_FILE", String.valueOf(e.getMessage()))
          : CommandFailure.failed(e.getMessage());
    }
    return super.failureOf(thrown);
  }
}
