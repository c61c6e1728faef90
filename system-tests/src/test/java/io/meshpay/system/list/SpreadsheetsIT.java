package io.meshpay.system.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import io.meshpay.system.list.AwkwardLists.Columns;
import io.meshpay.system.list.AwkwardLists.Sample;
import io.meshpay.system.list.AwkwardLists.Version;
import io.meshpay.testing.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Pays lists that a real LibreOffice has saved, in {@code .ci/long spreadsheets}. After every
 * import, the ledger's rows are counted against the generated people: nobody is paid twice or left
 * out silently, and no list that has only grown is refused.
 */
@EnabledIfSystemProperty(named = "meshpay.spreadsheets", matches = "true")
final class SpreadsheetsIT {
  /** For each setting and each kind of list: three stories for each choice of columns. */
  private static final int LISTS = 9 * Seed.ROUNDS;

  private static final String EVENT =
      """
      [event]
      name = "Camp"
      currency = "EUR"
      country = "DE"
      timeZone = "UTC"
      balanceCap = 5000
      [organiser]
      name = "Relief"
      logins = ["organiser-1"]
      """;

  @TempDir private static Path profile;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AutoClose private TestSite site;
  private final Map<String, Integer> counts = new TreeMap<>();
  private YearMonth period = YearMonth.of(2027, 1);

  /** How many of the ledger's rows belong to earlier lists and periods. */
  private int earlierRows;

  private record Row(String account, long cents) {}

  /**
   * The result of an import.
   *
   * @param unpaid how many of the list's people the ledger lacks afterwards
   */
  private record Outcome(JsonNode json, int unpaid) {
    boolean isRefused() {
      return json.has("code");
    }
  }

  @BeforeEach
  void startAuthority() throws Exception {
    site = TestSite.event(directory, EVENT, "desk");
    site.start(site.authorities());
  }

  @ParameterizedTest
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  @CsvSource({
    "en-US, false, UTF_8_COMMAS",
    "en-US, true, XLSX",
    "en-GB, true, UTF_16_TABS",
    "de-DE, true, WINDOWS_1252",
    "de-DE, false, XLSX",
    "de-CH, true, UTF_8_SEMICOLONS",
    "fr-FR, true, UTF_8_COMMAS",
    "ru-RU, true, WINDOWS_1251"
  })
  void everyoneIsPaidOnce(String locale, boolean detectsDates, LibreOffice.Format format)
      throws Exception {
    LibreOffice office = new LibreOffice(locale, detectsDates, format);
    Path files = Files.createDirectory(directory.resolve("lists"));
    AwkwardLists generator = new AwkwardLists(Seed.random(), Locale.forLanguageTag(locale), files);
    List<Story> stories = new ArrayList<>();
    for (int i = 0; i < 2 * LISTS; i++) {
      boolean isAid = i >= LISTS;
      stories.add(new Story(office, generator.next(Columns.values()[i / 3 % 3], isAid), isAid));
    }
    office.saveAll(files, profile);

    for (int i = 0; i < stories.size(); i++) {
      Story story = stories.get(i);
      if (i == LISTS) {
        site.gateway().start();
        Poll.until(() -> aid(story.sample.first().file()).exitCode() != ExitCode.NO_QUORUM);
      }
      startPeriod();
      if (i % 3 == 0) {
        story.growsInTheSpreadsheet();
      } else {
        story.isSavedAfterItWasPaid();
      }
    }
    System.out.println(
        office + ": " + stories.size() + " lists, " + rows().size() + " credits, " + counts);
  }

  /** The imports of one list. */
  private final class Story {
    private final LibreOffice office;
    private final Sample sample;
    private final boolean isAid;
    private final List<String> batch;

    Story(LibreOffice office, Sample sample, boolean isAid) {
      this.office = office;
      this.sample = sample;
      this.isAid = isAid;
      batch = isAid ? List.of() : List.of("--batch=paid-" + sample.first().file().getFileName());
    }

    void isSavedAfterItWasPaid() throws SQLException {
      Outcome first = payFirst(sample.first());
      assertEquals(0, first.unpaid(), first::toString);
      if (!isAid) {
        var _ = pay("copy", saved(sample.first()), List.of());
      }
      var _ = pay("saved", saved(sample.grown()), batch);
      Outcome grown = pay("grown", sample.grown(), batch);
      assertFalse(grown.isRefused(), grown::toString);
      assertEquals(0, grown.unpaid(), grown::toString);
      if (isAid) {
        List<Row> cards = currentRows();
        startPeriod();
        var _ = pay("next period", saved(sample.grown()), batch);
        assertTrue(cards.containsAll(currentRows()), "aid went to another card: " + sample);
      }
    }

    void growsInTheSpreadsheet() throws SQLException {
      Outcome first = payFirst(saved(sample.first()));
      Outcome grown = pay("grown", saved(sample.grown()), batch);
      assertFalse(grown.isRefused(), grown::toString);
      assertEquals(first.unpaid(), grown.unpaid(), grown::toString);
    }

    /** An aid list of other people may look like that of the previous period. */
    private Outcome payFirst(Version list) throws SQLException {
      Outcome outcome = pay("first", list, batch);
      String code = outcome.json().at("/difference/confirm").asString("");
      return isAid && !code.isEmpty()
          ? pay("confirmed", list, List.of("--confirm=" + code))
          : outcome;
    }

    private Version saved(Version list) {
      return new Version(office.saved(list.file()), list.cents());
    }

    private Outcome pay(String step, Version list, List<String> options) throws SQLException {
      List<Row> before = currentRows();
      CommandRun run =
          isAid ? aid(list.file(), "--pay", encoding(list), options) : credit(list, options);
      String context = list.file() + ": " + run;
      List<Long> unpaid = new ArrayList<>(list.cents());
      List<Row> after = currentRows();
      for (Row each : after) {
        assertTrue(unpaid.remove(Long.valueOf(each.cents())), "paid twice or wrongly: " + context);
      }
      Outcome outcome = new Outcome(JsonMapper.shared().readTree(run.out()), unpaid.size());
      int reported = outcome.json().path("problems").size();
      if (outcome.isRefused()) {
        assertEquals(before, after, context);
      } else {
        assertTrue(unpaid.size() <= reported, "left out silently: " + context);
      }
      assertEquals(outcome.isRefused() || reported > 0, run.exitCode() != 0, context);
      String result =
          outcome.json().path("code").asString(reported > 0 ? "lines reported" : "complete");
      counts.merge(step + ": " + result, 1, Integer::sum);
      return outcome;
    }

    private List<String> encoding(Version list) {
      boolean isOriginal = list.equals(sample.first()) || list.equals(sample.grown());
      String encoding = isOriginal ? "" : office.format().encoding;
      return encoding.isEmpty() ? List.of() : List.of("--encoding=" + encoding);
    }

    private CommandRun credit(Version list, List<String> options) {
      return site.gateway()
          .run(
              "gateway credit --json --timeout=120",
              "--file=" + list.file(),
              "--new-wallets=" + directory.resolve("wallets"),
              encoding(list),
              options);
    }
  }

  private CommandRun aid(Path file, Object... options) {
    return Commands.run(
        "site cards --json",
        "--dir=" + site.file(""),
        "--list=" + file,
        "--period=" + period,
        "--out=" + directory.resolve(period + ".html"),
        options);
  }

  private void startPeriod() throws SQLException {
    period = period.plusMonths(1);
    earlierRows = rows().size();
  }

  private List<Row> currentRows() throws SQLException {
    return rows().stream().skip(earlierRows).toList();
  }

  private List<Row> rows() throws SQLException {
    List<Row> rows = new ArrayList<>();
    Path file = site.gateway().file("gateway.books");
    if (!Files.exists(file)) {
      return rows;
    }
    try (Connection ledger = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement query = ledger.createStatement();
        ResultSet result = query.executeQuery("SELECT account, amount FROM credit ORDER BY id")) {
      while (result.next()) {
        rows.add(new Row(result.getString(1), result.getLong(2)));
      }
    }
    return rows;
  }
}
