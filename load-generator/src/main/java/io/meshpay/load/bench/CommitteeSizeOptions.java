package io.meshpay.load.bench;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the number of authorities and accounts of a load test's temporary committee. */
final class CommitteeSizeOptions {
  @Option(
      names = "--accounts",
      paramLabel = "N",
      description =
          "Number of funded accounts. With --target committee, each account is a wallet"
              + " file and the default is the larger of 200 and --clients. Otherwise the"
              + " default is 10000.")
  private @Nullable Integer accounts;

  @Option(
      names = "--authorities",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of authorities in the temporary committee (default: ${DEFAULT-VALUE}).")
  private int authorities;

  int accounts(int defaultAccounts) {
    return accounts == null ? defaultAccounts : accounts;
  }

  int authorities() {
    return authorities;
  }
}
