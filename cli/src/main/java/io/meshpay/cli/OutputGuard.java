package io.meshpay.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Prevents a command's output from overwriting important files. Before the command runs, it rejects
 * any output option that names a key, wallet, ledger or configuration file, or a file that the
 * command also uses for something else. Earlier reports may be overwritten.
 */
final class OutputGuard {
  /**
   * The options, across all commands, that name an output file. {@code --receipt} is omitted
   * because it never overwrites.
   */
  static final Set<String> OUTPUTS =
      Set.of(
          "--cards",
          "--csv",
          "--hgrm",
          "--hlog",
          "--html",
          "--json",
          "--out",
          "--output",
          "--pain001",
          "--png",
          "--report",
          "--sticker",
          "--svg",
          "--xlsx");

  private static final int SNIFF_BYTES = 4096;

  /**
   * Names refused even if the file does not exist, because MeshPay would later mistake the output
   * for one of its own files.
   */
  private static final Pattern RESERVED_NAME =
      Pattern.compile(
          ".*\\.(wallet|books|key)([.-](history|wal|shm|journal|lock|used|marker))?|.*\\.(toml|journal|snapshot|ledger-marker)|(committee|genesis|stalls|cashiers|vouchers)\\.json");

  /** Plain-text secrets have no recognisable format, so they are matched by name. */
  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "token|.*\\.(pem|token|secret|seed)|mesh\\.password|(logins|checksums)\\.json|[^.]*(passphrase|password)[^.]*(\\.txt)?|.*\\.(wallet|books|key)[.-].*");

  /**
   * Matches the headers of ledgers, dumps, histories and receipts, and the fields of key and
   * configuration files.
   */
  private static final Pattern VALUABLE_CONTENTS =
      Pattern.compile(
          "\\A(SQLite format 3|PGDMP|MPHIST|meshpay-receipt:|-----BEGIN |--\\s+-- PostgreSQL)"
              + "|\\A\\W*\\{[\\s\\S]*?\"(meshpay-wallet|keyset|primaryKeyId|sealed|genesisDigest)\""
              + "|\\A\\W*\\{\\s*\"version\"[^}]*\"publicKey\""
              + "|\\A\\W*\\{\\s*\"balances\"\\s*:\\s*\\[\\s*\\{\\s*\"account\""
              + "|(?m:^(wallet|committee|key) *= *\")");

  /** Files that identify an authority's data directory or archive. */
  private static final List<String> DATA_MARKERS =
      List.of("identity.toml", "archive.toml", "machine.toml", "shards.toml");

  private OutputGuard() {}

  /**
   * Checks the parsed options of a command.
   *
   * @throws ParameterException naming the option and the file
   */
  static void check(CommandLine command) {
    for (OptionSpec option : command.getParseResult().matchedOptions()) {
      if (!OUTPUTS.contains(option.longestName()) || option.arity().max() == 0) {
        continue;
      }
      for (String value : option.stringValues()) {
        String reason = value.equals("-") ? null : rejectionReason(Path.of(value), option, command);
        if (reason != null) {
          throw new ParameterException(
              command,
              "%s %s: %s; nothing was written. Choose another file name"
                  .formatted(option.longestName(), value, reason));
        }
      }
    }
  }

  private static @Nullable String rejectionReason(
      Path file, OptionSpec option, CommandLine command) {
    try {
      boolean exists = Files.isRegularFile(file);
      if (!exists && Files.exists(file)) {
        return null; // A device or a directory has no contents to overwrite.
      }
      Path real = exists ? file.toRealPath() : file.toAbsolutePath().normalize();
      String name = String.valueOf(real.getFileName()).toLowerCase(Locale.ROOT);
      if (RESERVED_NAME.matcher(name).matches()) {
        return "this name is reserved for key, wallet, ledger and configuration files";
      }
      if (!exists) {
        return null;
      }
      if (isOtherArgument(real, option, command)) {
        return "this command also uses the file for something else";
      }
      return SECRET_NAME.matcher(name).matches()
              || isAuthorityData(real)
              || hasValuableContents(real)
          ? "the file holds a key, wallet, receipt, ledger or configuration"
          : null;
    } catch (IOException e) {
      return "the file exists, but cannot be read to check its contents";
    }
  }

  private static boolean isOtherArgument(Path file, OptionSpec option, CommandLine command)
      throws IOException {
    for (ArgSpec other : command.getCommandSpec().args()) {
      Object value = other.equals(option) ? null : other.getValue();
      for (Object each :
          value instanceof List<?> all ? all : value == null ? List.of() : List.of(value)) {
        if (each instanceof Path path && Files.exists(path) && Files.isSameFile(file, path)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isAuthorityData(Path file) {
    Path folder = file.getParent();
    for (int depth = 0; depth < 2 && folder != null; depth++, folder = folder.getParent()) {
      if (DATA_MARKERS.stream().map(folder::resolve).anyMatch(Files::exists)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasValuableContents(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return VALUABLE_CONTENTS
          .matcher(new String(in.readNBytes(SNIFF_BYTES), StandardCharsets.ISO_8859_1))
          .find();
    }
  }
}
