package io.meshpay.load.bench;

import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.corpus.WeightsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that choose the payers and payees of a load test's pre-signed orders (the corpus). */
final class AccountSelectionOptions {
  private static final Pattern HOT = Pattern.compile("([0-9]{1,9}):([0-9.]{1,12})");

  @Option(
      names = "--zipf",
      paramLabel = "EXPONENT",
      description =
          "Select payees by a Zipf distribution, such as 0.99, so that a few receive most"
              + " payments (default: uniform).")
  private @Nullable Double zipf;

  @Option(
      names = "--hot",
      paramLabel = "K:SHARE",
      description =
          "Send the fraction SHARE of all payments to K hot payees. For example, 10:0.8"
              + " sends four fifths of the payments to 10 payees.")
  private @Nullable String hot;

  @Option(
      names = "--weights",
      paramLabel = "FILE",
      description = "Select payees by the weights in a file, one line per account.")
  private @Nullable Path weights;

  @Option(
      names = "--skewed-payers",
      description =
          "Select payers by the same distribution as payees. An account makes one"
              + " payment at a time, so payment latency limits the rate of a frequently"
              + " selected payer.")
  private boolean isForPayers;

  @Option(
      names = "--chains",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Run N payment chains, in which each payee pays the next as soon as the money"
              + " arrives (default: ${DEFAULT-VALUE}, none).")
  private int chains;

  @Option(
      names = "--amount",
      paramLabel = "UNITS",
      defaultValue = "1",
      description =
          "Amount of each payment, in the token's smallest unit (default: ${DEFAULT-VALUE}).")
  private long amount;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for all keys and selections (default: ${DEFAULT-VALUE}).")
  private long seed;

  boolean hasBusyPayers() {
    return isForPayers || chains > 0;
  }

  long seed() {
    return seed;
  }

  /**
   * Builds the corpus plan from the options.
   *
   * @param threads a multiple of the number of generator threads
   * @param shards a multiple of the target's shard count
   * @throws IllegalArgumentException naming the invalid option
   */
  CorpusPlan plan(int accounts, int threads, int shards) {
    if (Stream.of(zipf, hot, weights).filter(Objects::nonNull).count() > 1) {
      throw new IllegalArgumentException("--zipf, --hot and --weights are mutually exclusive");
    }
    if (chains > accounts) {
      throw new IllegalArgumentException("--chains must not exceed --accounts");
    }
    AccountDistribution uniform = new AccountDistribution.Uniform();
    AccountDistribution picked = picked(uniform);
    if (picked instanceof AccountDistribution.Weights listed
        && listed.weights().length > accounts) {
      throw new IllegalArgumentException("--weights has more lines than there are accounts");
    }
    return new CorpusPlan(
        isForPayers ? picked : new AccountDistribution.UniformIdle(threads),
        picked,
        chains,
        amount,
        shards);
  }

  private AccountDistribution picked(AccountDistribution otherwise) {
    if (zipf != null) {
      return new AccountDistribution.Zipf(zipf);
    }
    if (weights != null) {
      return read(weights);
    }
    if (hot == null) {
      return otherwise;
    }
    Matcher matcher = HOT.matcher(hot);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "invalid --hot " + hot + ": expected K:SHARE, such as 10:0.8");
    }
    return new AccountDistribution.Hot(
        Integer.parseInt(matcher.group(1)), Double.parseDouble(matcher.group(2)));
  }

  private static AccountDistribution read(Path file) {
    try {
      return WeightsFile.read(file);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--weights " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("--weights: cannot read " + file, e);
    }
  }
}
