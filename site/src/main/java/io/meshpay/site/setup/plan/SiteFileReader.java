package io.meshpay.site.setup.plan;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.node.config.TomlDocument;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import io.meshpay.site.print.Logo;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Backup;
import io.meshpay.site.setup.plan.Mistakes.Place;
import io.meshpay.site.setup.plan.SiteFile.CashierEntry;
import io.meshpay.site.setup.plan.SiteFile.Event;
import io.meshpay.site.setup.plan.SiteFile.Organisation;
import io.meshpay.site.setup.plan.SiteFile.Web;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;

/** Reads {@code site.toml} once, and collects every mistake in it. */
final class SiteFileReader {
  private static final int NAME_BYTES_MAX = 64;
  private static final int VERSION = 1;
  private static final int FILE_BYTES_MAX = 32 << 20;
  private static final int SSID_BYTES_MAX = 32;
  private static final int LOGINS_MAX = 200;
  private static final int MINUTES_PER_DAY = 1_440;
  private static final Duration EXPIRY_WARNING = Duration.ofDays(30);

  /** It must fit on a card. */
  private static final String TERMS = "https://[\\w.-]{4,60}+[!#-;=?-~]{0,60}";

  private static final String LOCALHOST = "localhost";
  private static final String NUMBER_AS_SPOKEN =
      "[^#]*=\\s*(\\p{Sc}|[\\d.]++(,\\d|\\s*+[%\\p{Sc}]| [A-Z]{3}\\b)).*";
  private static final String DOMAIN =
      "localhost|(?=.{4,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z][a-z0-9-]*[a-z0-9]";

  private final Path directory;
  private final String name;
  private final Instant now;
  private final Mistakes mistakes = new Mistakes();
  private final List<String> warnings = new ArrayList<>();

  SiteFileReader(Path directory, String name, Instant now) {
    this.directory = directory;
    this.name = name;
    this.now = now;
  }

  SiteFile read(TomlDocument toml) throws CommandFailure {
    toml.errors()
        .forEach(each -> mistakes.addSyntaxError(new Place(name, each.line()), advice(each)));
    if (toml.root().isMissingNode()) {
      throw mistakes.failure();
    }
    Function<String, Place> places = path -> new Place(name, toml.line(path));
    Fields root = new Fields(toml.root(), "", places, mistakes);
    if (root.optional("version", Values.whole(1, Integer.MAX_VALUE), VERSION) > VERSION) {
      root.reject("version", "the file is for a newer MeshPay; install that release");
      throw mistakes.failure();
    }
    Event event = event(root.table("event"));
    Organisation organiser = organiser(root.table("organiser"), event);
    MachineReader machines = new MachineReader(root);
    StallReader stalls = new StallReader(directory, event, mistakes, warnings);
    RefundTerms refunds = refunds(root.table("refunds"));
    SiteFile site =
        new SiteFile(
            event,
            web(root.table("web"), machines.servesPhones(), refunds, event.timeZone()),
            organiser,
            machines.network(),
            backup(root.table("backup")),
            cards(root.table("cards"), event.token()),
            refunds,
            machines.machines(),
            cashiers(root, event.token()),
            stalls.read(root, organiser.iban()),
            warnings,
            places);
    root.finish();
    mistakes.requireNone();
    return site;
  }

  /** Explains a syntax error in the terms of {@code site.toml}. */
  private static String advice(TomlDocument.SyntaxError error) {
    String line = error.text();
    String reason = error.reason();
    if (error.isDuplicateKey()) {
      return "this setting occurs twice; delete one, or start the next entry with its heading,"
          + " such as [[stall]]";
    }
    if (reason.startsWith("Table") || reason.startsWith("Path into")) {
      return "this heading conflicts with an earlier one; each machine, cashier and stall has"
          + " double brackets, such as [[stall]], and other headings occur once";
    }
    if (line.matches(NUMBER_AS_SPOKEN)) {
      return "write a number with a decimal point and without a unit, such as 2.50";
    }
    if (line.matches("[^\"#]*[\u2018-\u201F\u00AB\u00BB].*|[^\"#]*\"[^\"]*[\u201C\u201D][^\"]*")) {
      return "replace the typographic quotes with straight ones (\"), and turn off smart quotes in"
          + " your editor";
    }
    return Objects.requireNonNullElse(
        error.hint(),
        "not TOML (%s); check the quotes, commas and brackets here and just above"
            .formatted(reason));
  }

  TomlDocument parse() throws CommandFailure, IOException {
    Path file = directory.resolve(name);
    if (!Files.exists(file)) {
      throw CommandFailure.input(
          "BAD_FILE",
          file + " does not exist; go to its directory, or write it with: meshpay site init");
    }
    byte[] bytes = InputFile.readWhole(file, FILE_BYTES_MAX);
    try {
      return new TomlDocument(SavedText.decode(bytes));
    } catch (CharacterCodingException e) {
      long before =
          new String(bytes, StandardCharsets.UTF_8)
              .lines()
              .takeWhile(line -> !line.contains("\uFFFD"))
              .count();
      mistakes.add(
          new Place(name, before + 1),
          "a letter is not in UTF-8; use \"Save as\" in your editor, and choose that encoding");
      throw mistakes.failure();
    }
  }

  private Event event(Fields fields) {
    Token token = fields.required("currency", Values::currency, Values.currency("EUR"));
    return new Event(
        fields.required("name", Values.name(NAME_BYTES_MAX), ""),
        token,
        fields.required("country", Values::country, ""),
        fields.required("timeZone", Values::timeZone, ZoneOffset.UTC),
        fields.optional("businessDayStart", Values::time, LocalTime.of(6, 0)),
        fields.required("balanceCap", Values.amount(token), 0L),
        fields.optional("feeOnTips", Values.FLAG, true),
        fields.optional("logo", this::logo));
  }

  private Logo logo(String text) {
    try {
      return Logo.read(existingFile(text));
    } catch (IOException e) {
      throw new IllegalArgumentException(FailureText.describe(e), e);
    }
  }

  private Organisation organiser(Fields fields, Event event) {
    List<String> logins = fields.list("logins", Values.name(NAME_BYTES_MAX));
    if (logins.size() > LOGINS_MAX) {
      fields.reject("logins", "list at most " + LOGINS_MAX + " logins");
    }
    List<String> readOnly = fields.optionalList("readOnlyLogins", Values.name(NAME_BYTES_MAX));
    if (readOnly.size() > LOGINS_MAX) {
      fields.reject("readOnlyLogins", "list at most " + LOGINS_MAX + " logins");
    }
    readOnly.stream()
        .filter(logins::contains)
        .forEach(name -> fields.reject("readOnlyLogins", name + " is also in logins; delete one"));
    Organisation organiser =
        new Organisation(
            fields.required("name", Values.name(NAME_BYTES_MAX), ""),
            // The stand-in keeps a mistyped IBAN from being reported again for every stall.
            fields.optional("iban", Values::iban, fields.has("iban") ? "?" : ""),
            debtorDetails(fields, event),
            fields.optional("cardTerminal", Values.FLAG, false),
            logins,
            readOnly);
    if (!organiser.iban().isEmpty() && !organiser.name().isEmpty()) {
      checkDebtor(fields, organiser, event);
    }
    return organiser;
  }

  private static DebtorDetails debtorDetails(Fields fields, Event event) {
    Function<String, String> line = Values.name(2 * NAME_BYTES_MAX);
    String bic = fields.optional("bic", text -> new DebtorDetails(text, "", "", "", "").bic(), "");
    String street = fields.optional("street", line, "");
    String postcode = fields.optional("postcode", line, "");
    String town = fields.optional("town", line, "");
    try {
      // A wrong country has its own message.
      return event.country().isEmpty()
          ? DebtorDetails.NONE
          : new DebtorDetails(bic, street, postcode, town, event.country());
    } catch (IllegalArgumentException e) {
      fields.reject("town", FailureText.describe(e));
      return DebtorDetails.NONE;
    }
  }

  private void checkDebtor(Fields fields, Organisation organiser, Event event) {
    try {
      Debtor debtor =
          new Debtor(organiser.name(), organiser.iban(), organiser.details(), event.name());
      boolean isEuro = event.token().symbol().equals("EUR");
      if (!isEuro && !debtor.isSwiss() && debtor.details().bic().isEmpty()) {
        warnings.add(
            "your bank may refuse a file in %s without its BIC; add bic under [organiser]"
                .formatted(event.token().symbol()));
      }
      if ((!isEuro || debtor.isSwiss()) && debtor.details().town().isEmpty()) {
        warnings.add(
            "your bank may refuse a file without your address; add street, postcode and town under [organiser]");
      }
    } catch (IllegalArgumentException e) {
      fields.reject(
          "name",
          "no bank file can pay from this account: %s; write the name in Latin letters, as your bank does"
              .formatted(FailureText.describe(e)));
    }
  }

  private Web web(Fields fields, boolean servesPhones, RefundTerms refunds, ZoneId zone) {
    String domain = fields.required("domain", SiteFileReader::domain, "");
    String wifiName = fields.optional("wifiName", Values.name(SSID_BYTES_MAX), "MeshPay");
    if (domain.equals(LOCALHOST) && servesPhones) {
      fields.reject("domain", "phones cannot open localhost; write a name in your own domain");
    }
    if (domain.equals(LOCALHOST) && !fields.has("certificate") && !fields.has("key")) {
      return new Web(domain, null, wifiName);
    }
    Path certificate = fields.required("certificate", this::existingFile, directory);
    Path key = fields.required("key", this::existingFile, directory);
    PemFiles tls = new PemFiles(certificate, key);
    if (!domain.isEmpty() && !certificate.equals(directory) && !key.equals(directory)) {
      checkCertificate(fields, tls, domain, refunds.deadline(), zone);
    }
    return new Web(domain, tls, wifiName);
  }

  private static String domain(String text) {
    Values.requireOwn(text);
    String name = text.toLowerCase(Locale.ROOT).replaceAll("^https://|/$", "");
    Values.check(name.matches(DOMAIN), "write only the name, such as \"pay.example.org\"");
    return name;
  }

  private Path existingFile(String text) {
    return directory.resolve(existingFile(directory, text));
  }

  static String existingFile(Path directory, String text) {
    Path file = directory.resolve(text);
    Values.check(
        Files.isRegularFile(file) && Files.isReadable(file),
        "there is no such file that you may read; copy it beside " + SiteFile.NAME);
    return text;
  }

  private void checkCertificate(
      Fields fields, PemFiles tls, String domain, String deadline, ZoneId zone) {
    TlsIdentity identity;
    try {
      identity = TlsIdentity.read(tls, domain);
    } catch (OperatorException e) {
      fields.reject("certificate", FailureText.describe(e).replace(", the host of url", ""));
      return;
    }
    LocalDate expiry = LocalDate.ofInstant(identity.expiry(), zone);
    if (!identity.isValidAt(now)) {
      fields.reject(
          "certificate",
          "the certificate, which ends on %s, is not valid today; renew it, or correct the clock"
              .formatted(expiry));
    } else if (!identity.isValidAt(now.plus(EXPIRY_WARNING))) {
      warnings.add(
          "the certificate expires on %s; renew it unless the event ends before".formatted(expiry));
    }
    // Refunds last for the whole of their last day.
    if (!deadline.isEmpty() && !expiry.isAfter(LocalDate.parse(deadline))) {
      warnings.add(
          "the certificate expires on %s, but the refund deadline is %s; have the refund host renew it, by running there: sudo meshpay site certificate"
              .formatted(expiry, deadline));
    }
    if (identity.chain().size() == 1 && !domain.equals(LOCALHOST)) {
      warnings.add(
          "%s has no intermediate certificate, so phones will probably refuse it; use the full chain"
              .formatted(tls.certificate().getFileName()));
    }
  }

  private RefundTerms refunds(Fields fields) {
    LocalDate deadline = fields.optional("deadline", Values::date);
    if (deadline != null && deadline.isBefore(LocalDate.ofInstant(now, ZoneOffset.UTC))) {
      warnings.add(
          "the refund deadline %s has passed; correct it under [refunds]".formatted(deadline));
    }
    return new RefundTerms(
        fields.optional("contact", Values.name(NAME_BYTES_MAX), ""),
        Objects.toString(deadline, ""),
        fields.optional(
            "terms",
            Values.matching(TERMS, "write a short address that starts with https://"),
            ""));
  }

  private static Backup backup(Fields fields) {
    return new Backup(
        fields.optional(
            "place",
            Values.matching(
                MachineManifest.ABSOLUTE_PATH,
                "write a full path without spaces, such as \"/mnt/backup\""),
            SiteTemplate.BACKUP_PLACE),
        fields.optional("everyMinutes", Values.whole(1, MINUTES_PER_DAY), 15),
        fields.optional("keep", Values.whole(1, 10_000), 96));
  }

  /** A limit that is not given moves with the other one, if its default would contradict that. */
  private static CardLimits cards(Fields fields, Token token) {
    CardLimits defaults = CardLimits.defaults(token);
    Long day = fields.optional("dayLimit", Values.amount(token));
    long saleUnits =
        fields.optional(
            "saleLimit",
            Values.amount(token),
            day == null ? defaults.saleUnits() : Math.min(day, defaults.saleUnits()));
    long dayUnits = day == null ? Math.max(saleUnits, defaults.dayUnits()) : day;
    if (dayUnits < saleUnits) {
      fields.reject("dayLimit", "dayLimit is below saleLimit; raise it, or lower saleLimit");
      return defaults;
    }
    return new CardLimits(saleUnits, dayUnits);
  }

  private static List<CashierEntry> cashiers(Fields root, Token token) {
    List<CashierEntry> cashiers = new ArrayList<>();
    for (Fields fields : root.tables("cashier", "[[cashier]]")) {
      String name = fields.required("name", SiteFileReader::cashierName, "");
      if (!name.isEmpty() && cashiers.stream().anyMatch(each -> each.name().equals(name))) {
        fields.reject("name", "another cashier is called " + name + "; choose another name");
      } else if (cashiers.size() == LOGINS_MAX) {
        fields.reject("name", "list at most " + LOGINS_MAX + " cashiers");
      }
      cashiers.add(new CashierEntry(name, fields.required("limit", Values.amount(token), 0L)));
    }
    return cashiers;
  }

  private static String cashierName(String text) {
    String name = Values.name(NAME_BYTES_MAX).apply(text);
    Values.check(
        DeskNodeRequest.CASHIER_NAME.matcher(name).matches(),
        "use at most 32 letters, digits and hyphens, no spaces");
    return name;
  }
}
