package io.meshpay.site.voucher;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.TokenOption;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.desk.DeskSubcommand;
import io.meshpay.site.desk.EditLock;
import io.meshpay.site.desk.GatewayClient;
import io.meshpay.site.desk.GatewayException;
import io.meshpay.site.print.CardSheet;
import io.meshpay.site.print.LanguageOption;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code meshpay web vouchers}: creates and funds a batch of vouchers. The keys are durable before
 * the first credit, and the sheet is written after the last, so no money is lost and no unfunded
 * voucher is printed.
 */
@Command(
    name = "vouchers",
    description =
        "Create and fund printable prepaid vouchers. Repeating the command with the same directory completes the batch and credits nothing twice.")
public final class VouchersCommand extends DeskSubcommand {
  private static final int VOUCHERS_MAX = 1_000;

  @Option(
      names = "--count",
      required = true,
      paramLabel = "N",
      description = "Number of vouchers, at most " + VOUCHERS_MAX + ".")
  int count;

  @Option(
      names = "--amount",
      required = true,
      paramLabel = "AMOUNT",
      description = "Value of each voucher.")
  String amount;

  @Mixin TokenOption tokenOption;
  @Mixin LanguageOption languages;

  @Option(
      names = "--out",
      required = true,
      paramLabel = "DIR",
      description =
          "Directory for this batch: vouchers.json (the keys) and vouchers.html (to print).")
  Path directory;

  @Option(
      names = "--batch",
      paramLabel = "ID",
      description =
          "At a site, create the lost files of this batch again. The console's log has its id, count and amount.")
  @Nullable String batchId;

  public VouchersCommand() {}

  @Override
  protected int run(WebConfig config, Committee committee, Output output)
      throws CommandFailure, IOException, OperatorException {
    Token token = tokenOption.of(committee);
    long units = amount("--amount", token, amount);
    if (count < 1 || count > VOUCHERS_MAX) {
      throw CommandFailure.usage("invalid --count: expected 1 to " + VOUCHERS_MAX);
    }
    if (batchId != null && !batchId.matches(DeskNodeRequest.Vouchers.BATCH)) {
      throw CommandFailure.usage("invalid --batch: expected 16 hexadecimal digits");
    }
    CardSheet cards = languages.sheet(config.name());
    Path keys = directory.resolve("vouchers.json");
    Path sheet = directory.resolve("vouchers.html");
    DurableFiles.createFolders(directory);
    try (var _ = EditLock.acquire(keys);
        GatewayClient gateway = gateway(config)) {
      VoucherBatch batch = batch(gateway, keys, sheet, committee.ledgerId().toHex(), token, units);
      // Also on a repeat: the fsync of an interrupted run may have failed.
      writeSecret(keys, batch.toJson());
      int credited = fund(gateway, batch, token, units);
      writeSecret(sheet, page(cards, config.origin(), batch));

      String total = token.format(BigInteger.valueOf(units).multiply(BigInteger.valueOf(count)));
      output.result(
          Output.object()
              .put("count", count)
              .put("credited", credited)
              .put("amount", batch.amount())
              .put("total", total)
              .put("token", token.symbol())
              .put("keys", keys.toString())
              .put("sheet", sheet.toString()),
          "The gateway has booked %d × %s = %s %s; %d of the vouchers in this run."
              .formatted(count, batch.amount(), total, token.symbol(), credited),
          "Print " + sheet + ". Anyone who can read it or " + keys + " can spend the vouchers.");
    }
    return ExitCode.DONE;
  }

  /** Returns the saved batch, which must match the options, or else a new one. */
  private VoucherBatch batch(
      GatewayClient gateway, Path keys, Path sheet, String genesis, Token token, long units)
      throws CommandFailure, IOException {
    if (!Files.exists(keys)) {
      if (Files.exists(sheet)) {
        throw CommandFailure.input(
            "EXISTS",
            sheet
                + " may hold funded vouchers, but their key file is missing; choose another --out");
      }
      return new VoucherBatch(genesis, token.symbol(), token.format(units), create(gateway, units));
    }
    VoucherBatch saved = VoucherBatch.read(keys);
    if (!saved.genesis().equals(genesis)) {
      throw CommandFailure.input(
          "EXISTS", keys + " belongs to another committee; choose another --out");
    }
    if (saved.vouchers().size() != count
        || !saved.token().equals(token.symbol())
        || !saved.amount().equals(token.format(units))) {
      throw CommandFailure.input(
          "EXISTS",
          "%s holds a batch of %d × %s %s; repeat those options to complete it, or choose another --out"
              .formatted(keys, saved.vouchers().size(), saved.amount(), saved.token()));
    }
    return saved;
  }

  /** At a site the keys follow from the site secret, so they outlive this machine. */
  private List<Voucher> create(GatewayClient gateway, long units)
      throws CommandFailure, GatewayException {
    String derived;
    try {
      derived =
          gateway.voucherSecret(
              new DeskNodeRequest.Vouchers(
                  batchId == null ? randomHex(8) : batchId, count, units, batchId != null));
    } catch (SiteRefusal e) {
      throw CommandFailure.refused(e.code(), String.valueOf(e.getMessage()));
    }
    if (derived == null && batchId != null) {
      throw CommandFailure.usage(
          "--batch needs the gateway of a site; restore vouchers.json from your copy");
    }
    String secret = derived == null ? randomHex(32) : derived;
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> Voucher.derive(secret, number))
        .toList();
  }

  private static String randomHex(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static String page(CardSheet sheet, String origin, VoucherBatch batch) {
    List<String> cards = new ArrayList<>();
    for (Voucher each : batch.vouchers()) {
      String label = "#%d · %s…".formatted(cards.size() + 1, each.address().substring(0, 11));
      cards.add(sheet.voucher(each.link(origin), batch.amount() + " " + batch.token(), label));
    }
    return sheet.page(cards);
  }

  /** Returns how many credits are new. */
  private static int fund(GatewayClient gateway, VoucherBatch batch, Token token, long units)
      throws CommandFailure, GatewayException {
    int credited = 0;
    for (Voucher voucher : batch.vouchers()) {
      try {
        credited +=
            gateway.fundVoucher(voucher.creditId(), voucher.address(), token, units) ? 1 : 0;
      } catch (SiteRefusal e) {
        throw CommandFailure.refused(
            e.code(),
            "the gateway refused to fund %s: %s. Keep vouchers.json, because earlier vouchers may be funded"
                .formatted(voucher, e.getMessage()));
      }
    }
    return credited;
  }

  /** {@link DurableFiles#replace} reuses an existing draft, and so keeps its permissions. */
  private static void writeSecret(Path file, String text) throws IOException {
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Path draft = DurableFiles.draftOf(DurableFiles.target(file));
      Files.deleteIfExists(draft);
      Files.createFile(
          draft,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    DurableFiles.replace(file, text);
  }
}
