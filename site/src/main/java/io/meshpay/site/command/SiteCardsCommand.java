package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FileOwnership;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CrewRange;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.print.LanguageOption;
import io.meshpay.site.setup.build.CardIssuer;
import io.meshpay.site.setup.build.SiteBuild;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.plan.SiteFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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
      "Print sheets of payment cards: blank ones, crew cards, or those of a list of aid recipients.",
      "Blank and crew cards need no running site. A list needs the gateway's machine, and is only previewed"
          + " until you add --pay. Each recipient is credited once for each period."
    },
    footer = {
      "",
      "Examples:",
      "  meshpay site cards --count 200 --language ar,en",
      "  meshpay site cards --count 2000 --export",
      "  meshpay site cards --crew 1-50",
      "  sudo meshpay site cards --list recipients.xlsx --period 2027-01 --pay",
      "",
      "Exit codes: 0 success, 1 refused or lines left out, 2 invalid usage, 3 unfinished;"
          + " repeat the command. docs/reference/bank-files.md#aid-lists describes lists."
    })
final class SiteCardsCommand extends JsonCommand {
  private static final int COUNT_MAX = 20_000;

  private static final String PRINT_ADVICE =
      """
      %s cards: %d. Open %s in a browser, and print it once, at 100 %% size.
      Then delete the file, and lock the sheets away: a copy can spend what a card gets later.
      """;
  private static final String EXPORT_ADVICE =
      """
      %s cards: %d. Give %s to the print shop; it includes instructions.
      THIS FILE IS MONEY: anyone who has a copy can take what the cards get later.
      Hand it over in person or encrypted, and have every copy deleted after delivery.
      """;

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
      description = "The file to write. If it holds other cards, a number is added to the name.")
  private @Nullable Path out;

  @Option(
      names = "--export",
      description =
          "Instead of sheets, write a ZIP file for a print shop or wristband maker, with the codes as CSV and as QR images. The file is money.")
  private boolean isExport;

  @Mixin LanguageOption languages;

  private final Instant start = Instant.now();

  private static final class Source {
    @Option(
        names = "--count",
        required = true,
        paramLabel = "N",
        description = "Print this many blank cards, at most " + COUNT_MAX + ".")
    int count;

    @Option(
        names = "--crew",
        required = true,
        paramLabel = "FIRST-LAST",
        description =
            "Print the crew cards with these numbers, which the console funds. A number always gives the same card.")
    @Nullable String crew;

    @ArgGroup(exclusive = false)
    @Nullable AidOptions aid;
  }

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    requireWritable("--out", out);
    AidOptions aid = source.aid;
    if (isExport && (aid != null || isGiven("--language"))) {
      throw usageError("--export writes only the codes of blank cards; omit --list and --language");
    }
    return aid == null ? printBlank(output) : creditList(aid, output);
  }

  private int printBlank(Output output) throws CommandFailure, IOException {
    String crew = source.crew;
    if (crew == null && (source.count < 1 || source.count > COUNT_MAX)) {
      throw CommandFailure.usage("invalid --count: expected 1 to " + COUNT_MAX);
    }
    Path organiser = Objects.requireNonNullElse(directory, Path.of(""));
    boolean isOrganiser = Files.exists(organiser.resolve(SiteFile.NAME));
    CardIssuer issuer =
        isOrganiser ? CardIssuer.ofOrganiser(organiser) : CardIssuer.ofMachine(data());
    Stream<CardCode> codes =
        crew == null ? blankCodes(issuer.keys()) : crewCodes(issuer.keys(), crew);
    List<CardPrinter.Entry> cards = codes.map(each -> new CardPrinter.Entry(each, "")).toList();
    // In the print directory, "site erase-keys" deletes the sheet with the other secrets.
    Path file =
        Objects.requireNonNullElse(
            out,
            (isOrganiser ? organiser.resolve(SiteBuild.PRINT) : Path.of(""))
                .resolve((crew == null ? "cards" : "crew-cards") + (isExport ? ".zip" : ".html")));
    CardPrinter printer = printer(issuer);
    List<Path> files = isExport ? List.of(printer.export(file, cards)) : printer.write(file, cards);
    List<String> names = files.stream().map(Path::toString).toList();
    handBack(file);

    ObjectNode json = Output.object().put("status", "written");
    names.forEach(json.putArray(isExport ? "exports" : "sheets")::add);
    ArrayNode list = json.putArray("cards");
    for (CardPrinter.Entry each : cards) {
      list.addObject()
          .put("serial", each.code().serial())
          .put("link", each.code().link(issuer.url()))
          .put("stubCode", each.code().stubCode())
          .put("address", Address.format(each.code().account()));
    }
    String advice = isExport ? EXPORT_ADVICE : PRINT_ADVICE;
    output.result(
        json,
        advice
            .formatted(crew == null ? "Blank" : "Crew", cards.size(), String.join(", ", names))
            .lines()
            .toList());
    return ExitCode.DONE;
  }

  private Stream<CardCode> blankCodes(CustodialKeys keys) {
    // Of two cards with one serial, only the first to be used would work.
    Set<String> serials = new HashSet<>();
    return Stream.generate(() -> CardCode.random(keys))
        .filter(each -> serials.add(each.serial()))
        .limit(source.count);
  }

  private static Stream<CardCode> crewCodes(CustodialKeys keys, String range)
      throws CommandFailure {
    try {
      return CrewRange.parse(range).cards(keys);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("invalid --crew: " + e.getMessage());
    }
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
    return new CardPrinter(issuer, languages.sheet(issuer.event()).withLogo(issuer.logo()));
  }

  /** Under sudo, the file would be root's, and the organiser's browser could not open it. */
  private void handBack(Path file) throws IOException {
    FileOwnership.handBack(file.toAbsolutePath().resolveSibling("."), start);
  }
}
