package io.meshpay.site.desk;

import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.api.LoginIndex;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.contract.DeskNodeRequest.Import;
import io.meshpay.site.contract.DeskNodeRequest.KeyedLogin;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The logins that a node hands to the gateway: those of {@link #PLANNED}, and in {@code
 * cashiers.json} the last change of each name that a command has made. The commands therefore also
 * work while the gateway is down.
 */
public final class CashierFile {
  /**
   * The cashiers of {@code site.toml}. The node never changes this file, so an installation may
   * replace it; the gateway merges it with later changes.
   */
  public static final String PLANNED = "site-cashiers.json";

  private static final int VERSION = 1;

  /**
   * An entry of either file.
   *
   * @param key tells a change from an earlier one with the same result; version 1.0 wrote none
   */
  private record Entry(
      String name, String token, String limit, String codeSha256, @Nullable String key) {}

  private record Contents(int version, List<Entry> cashiers) {}

  private final Path file;
  private final Path siteFile;
  private final Supplier<Committee> committee;

  CashierFile(Path directory, Supplier<Committee> committee) {
    file = directory.resolve("cashiers.json");
    siteFile = directory.resolve(PLANNED);
    this.committee = committee;
  }

  /** Returns a value that changes whenever a file does. */
  List<Object> version() throws IOException {
    return List.of(LoginIndex.versionOf(file), LoginIndex.versionOf(siteFile));
  }

  Import toImport() throws IOException {
    return new Import(
        Files.exists(siteFile) ? logins(siteFile) : null, read(file), List.of(), List.of());
  }

  /**
   * Returns the cashiers as the files alone describe them. The console may have changed them since.
   */
  List<CashierLogin> cashiers() throws IOException {
    return CashierLogin.merge(logins(siteFile), logins(file));
  }

  /** Replaces the entry of a name. The caller holds the {@link #lock}. */
  void put(CashierLogin login) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (KeyedLogin each : read(file)) {
      if (!each.login().name().equals(login.name())) {
        entries.add(entry(token(each.login().token()), each.login(), each.key()));
      }
    }
    entries.add(entry(token(login.token()), login, LoginCodes.newCode()));
    DurableFiles.replace(file, json(entries));
  }

  Closeable lock() throws IOException {
    return EditLock.acquire(file);
  }

  /** Returns the text of {@link #PLANNED}, which has no keys. */
  public static String json(Token token, List<CashierLogin> logins) {
    return json(logins.stream().map(each -> entry(token, each, null)).toList());
  }

  private static String json(List<Entry> entries) {
    return SiteJson.toTree(new Contents(VERSION, entries)).toPrettyString() + "\n";
  }

  private static Entry entry(Token token, CashierLogin login, @Nullable String key) {
    return new Entry(
        login.name(), login.token(), token.format(login.limitUnits()), login.codeHash(), key);
  }

  private List<CashierLogin> logins(Path source) throws IOException {
    return read(source).stream().map(KeyedLogin::login).toList();
  }

  private List<KeyedLogin> read(Path source) throws IOException {
    try {
      Contents contents = SiteJson.read(Files.readString(source), Contents.class);
      if (contents.version() != VERSION) {
        throw new IllegalArgumentException(
            "format version " + contents.version() + " needs another version of MeshPay");
      }
      return contents.cashiers().stream().map(this::keyed).toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; correct it, or restore it from a backup"
              .formatted(source, e.getMessage()),
          e);
    }
  }

  private KeyedLogin keyed(Entry entry) {
    CashierLogin login =
        new CashierLogin(
            entry.name(),
            entry.token(),
            token(entry.token()).parseAmount(entry.limit()),
            entry.codeSha256());
    return new KeyedLogin(Objects.requireNonNullElse(entry.key(), ""), login);
  }

  private Token token(String symbol) {
    Token token = committee.get().tokenBySymbol(symbol);
    if (token == null) {
      throw new IllegalArgumentException("the committee has no token " + symbol);
    }
    return token;
  }
}
