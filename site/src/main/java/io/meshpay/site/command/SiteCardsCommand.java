package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FileOwnership;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.print.LanguageOption;
import io.meshpay.site.setup.build.CardIssuer;
import io.meshpay.site.setup.build.SiteBuild;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.plan.SiteFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site cards}: prints blank cards, or credits and prints the cards of a list. */
@Command(
    name = "cards",
    description = {
      "Print sheets of payment cards: blank ones, or those of a list of aid recipients.",
      "Blank cards need no running site. A list needs the gateway's machine, and is only previewed"
          + " until you add --pay. Each recipient is credited once for each period."
    },
    footer = {
      "",
      "Examples:",
      "  meshpay site cards --count 200 --language ar,en",
      "  sudo meshpay site cards --list recipients.xlsx --period 2027-01 --pay",
      "",
      "Exit codes: 0 success, 1 refused or lines left out, 2 invalid usage, 3 unfinished;"
          + " repeat the command. docs/reference/bank-files.md#aid-lists describes lists."
    })
final class SiteCardsCommand extends JsonCommand {
  @ArgGroup(multiplicity = "1")
  private Source source = new Source();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The directory of site.toml, or an unpacked bundle (default: the current directory if it"
              + " has site.toml and no list is given, otherwise "
              + LinuxHost.DATA
              + ").")
  private @Nullable Path directory;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "The HTML file to print. If it holds other cards, a number is added to the name.")
  private @Nullable Path out;

  @Mixin LanguageOption languages;

  private final Instant start = Instant.now();

  private static final class Source {
    @Option(
        names = "--count",
        required = true,
        paramLabel = "N",
        description =
            "Print this many blank cards, at most " + CardPrinter.CARDS_PER_FILE_MAX + ".")
    int count;

    @ArgGroup(exclusive = false)
    @Nullable AidOptions aid;
  }

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    requireWritable("--out", out);
    AidOptions aid = source.aid;
    return aid == null ? printBlank(output) : creditList(aid, output);
  }

  private int printBlank(Output output) throws CommandFailure, IOException {
    if (source.count < 1 || source.count > CardPrinter.CARDS_PER_FILE_MAX) {
      throw CommandFailure.usage(
          "invalid --count: expected 1 to " + CardPrinter.CARDS_PER_FILE_MAX);
    }
    Path organiser = Objects.requireNonNullElse(directory, Path.of(""));
    boolean isOrganiser = Files.exists(organiser.resolve(SiteFile.NAME));
    CardIssuer issuer =
        isOrganiser ? CardIssuer.ofOrganiser(organiser) : CardIssuer.ofMachine(data());
    List<CardPrinter.Entry> cards =
        Stream.generate(() -> new CardPrinter.Entry(CardCode.random(issuer.keys()), ""))
            .limit(source.count)
            .toList();
    // In the print directory, "site erase-keys" deletes the sheet with the other secrets.
    Path file =
        Objects.requireNonNullElse(
            out,
            (isOrganiser ? organiser.resolve(SiteBuild.PRINT) : Path.of("")).resolve("cards.html"));
    Path sheet = printer(issuer).write(file, cards).getFirst();
    handBack(sheet);

    ObjectNode json = Output.object().put("status", "written");
    json.putArray("sheets").add(sheet.toString());
    ArrayNode list = json.putArray("cards");
    for (CardPrinter.Entry each : cards) {
      list.addObject()
          .put("serial", each.code().serial())
          .put("link", each.code().link(issuer.url()))
          .put("stubCode", each.code().stubCode())
          .put("address", Address.format(each.code().account()));
    }
    output.result(
        json,
        "Blank cards: %d. Open %s in a browser, and print it once, at 100 %% size."
            .formatted(cards.size(), sheet),
        "Then delete the file, and lock the sheets away: a copy can spend what a card gets later.");
    return ExitCode.DONE;
  }

  private int creditList(AidOptions aid, Output output)
      throws CommandFailure, IOException, InterruptedException {
    requireWritable("--csv", aid.csv);
    requireWritable("--xlsx", aid.xlsx);
    Path file = Objects.requireNonNullElse(out, Path.of("cards-" + aid.period() + ".html"));
    if (aid.isPaying || aid.isReprinting) {
      requireWritable("--out", file);
    }
    CardIssuer issuer = CardIssuer.ofMachine(data());
    CardPrinter printer = printer(issuer);
    AidRun run = new AidRun(new GatewayConsole(data()), aid, output);
    AidReport report = run.preview(failureDetails);
    if (aid.isPaying) {
      report = run.pay(report);
    }
    if (aid.isPaying || aid.isReprinting) {
      report.printCards(printer, issuer.keys(), file);
      handBack(file);
    }
    aid.write(
        report.table(),
        (path, content) -> {
          var _ = PrivateFiles.update(path, content);
          handBack(path);
        });
    return report.print(output, failureDetails, aid.isPaying ? run.awaitPayments() : 0);
  }

  private Path data() {
    return Objects.requireNonNullElse(directory, Path.of(LinuxHost.DATA));
  }

  private CardPrinter printer(CardIssuer issuer) throws CommandFailure {
    return new CardPrinter(issuer, languages.sheet(issuer.event()));
  }

  /** Under sudo, the file would be root's, and the organiser's browser could not open it. */
  private void handBack(Path file) throws IOException {
    FileOwnership.handBack(file.toAbsolutePath().resolveSibling("."), start);
  }
}
