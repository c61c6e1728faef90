package io.meshpay.authority.command;

import io.meshpay.authority.config.KeyFile;
import io.meshpay.node.run.OperatorException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The {@code --passphrase-file} option for an encrypted authority key, with an environment variable
 * as fallback.
 */
public final class PassphraseOption {
  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "File whose first line is the passphrase of an encrypted authority key."
              + " Default: the environment variable "
              + KeyFile.PASSPHRASE_VARIABLE
              + ".")
  private @Nullable Path file;

  /** Returns the passphrase, or null if none is given. The caller must wipe it. */
  public char @Nullable [] read() throws OperatorException {
    return KeyFile.passphrase(file, System.getenv(KeyFile.PASSPHRASE_VARIABLE));
  }
}
