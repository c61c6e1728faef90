package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.site.api.JsonFields;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.api.LoginIndex;
import io.meshpay.site.desk.DeskRefusal.Code;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The cashiers of a node: those of {@link SiteCashiers}, overridden name by name by {@code
 * cashiers.json}. Every change goes into the latter, so no installation can undo it. Thread-safe.
 */
final class CashierFile {
  static final int CASHIERS_MAX = 1_000;
  private static final int VERSION = 1;

  /**
   * Stands for a hash in an entry that overrides only the limit. The login remains the site's, so
   * it ends when the site's file drops the name.
   */
  private static final String SITE_LOGIN = "site";

  private final Path file;
  private final Path siteFile;
  private final Supplier<Committee> committee;
  private final LoginIndex logins;
  private final LoginIndex siteLogins;

  CashierFile(Path directory, Supplier<Committee> committee) {
    file = directory.resolve("cashiers.json");
    siteFile = directory.resolve(SiteCashiers.FILE);
    this.committee = committee;
    logins = new LoginIndex(file, () -> namesByHash(file));
    siteLogins = new LoginIndex(siteFile, () -> namesByHash(siteFile));
  }

  /** Returns the currency of the console, whose site has only one. */
  Token siteToken() {
    return committee.get().chain().genesis().tokens().getFirst();
  }

  /** Returns the cashier who has this login code, or null if it is unknown or revoked. */
  @Nullable Cashier authenticate(String code) throws IOException {
    // Comparing hashes in variable time reveals nothing about a code.
    String hash = LoginCodes.hash(code);
    return read().stream().filter(each -> each.codeHash().equals(hash)).findFirst().orElse(null);
  }

  /**
   * Returns the name that has this login code, or null. It only admits a request; {@link
   * #authenticate} decides.
   */
  @Nullable String recognise(String code) throws IOException {
    String name = logins.nameOf(code);
    return name != null ? name : siteLogins.nameOf(code);
  }

  private Map<String, String> namesByHash(Path source) throws IOException {
    Map<String, String> names = new HashMap<>();
    read(source).values().forEach(each -> names.put(each.codeHash(), each.name()));
    return names;
  }

  /** Returns all cashiers, including revoked ones. */
  List<Cashier> read() throws IOException {
    Map<String, Cashier> merged = read(siteFile);
    for (Cashier own : read(file).values()) {
      Cashier planned = merged.get(own.name());
      merged.put(
          own.name(),
          own.codeHash().equals(SITE_LOGIN)
              ? own.withLogin(planned == null ? "" : planned.codeHash())
              : own);
    }
    return List.copyOf(merged.values());
  }

  /** Returns the cashier with this name, who may be revoked. */
  Cashier named(String name) throws DeskRefusal, IOException {
    return read().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> DeskRefusal.unknownCashier(name));
  }

  /** Adds a login under a new or revoked name. Adding the same login again changes nothing. */
  void add(Cashier added) throws DeskRefusal, IOException {
    edit(
        own -> {
          for (Cashier each : read()) {
            if (!each.name().equals(added.name()) || each.equals(added)) {
              continue;
            }
            if (!each.isRevoked()) {
              throw new DeskRefusal(
                  Code.EXISTS,
                  "cashier %s already has a login; for a new link, revoke it and add it again"
                      .formatted(each.name()));
            }
            if (!each.token().equals(added.token())) {
              throw new DeskRefusal(
                  Code.EXISTS,
                  "the shifts of cashier %s are in %s; use another name for another token"
                      .formatted(each.name(), each.token().symbol()));
            }
          }
          if (!own.containsKey(added.name()) && own.size() >= CASHIERS_MAX) {
            throw new DeskRefusal(
                Code.TOO_MANY,
                "the desk already has %d cashiers; give a revoked name a new login"
                    .formatted(own.size()));
          }
          return added;
        });
  }

  void revoke(String name) throws DeskRefusal, IOException {
    edit(_ -> named(name).withLogin(""));
  }

  void limit(String name, long limit) throws DeskRefusal, IOException {
    edit(
        own -> {
          Cashier before = own.get(name);
          return new Cashier(
              name, named(name).token(), limit, before == null ? SITE_LOGIN : before.codeHash());
        });
  }

  /** Computes a cashier's new entry from the entries of {@code cashiers.json}. */
  @FunctionalInterface
  private interface Edit {
    Cashier apply(Map<String, Cashier> own) throws DeskRefusal, IOException;
  }

  /** Synchronized, because a file lock excludes only other processes. */
  private synchronized void edit(Edit edit) throws DeskRefusal, IOException {
    try (var _ = EditLock.acquire(file)) {
      Map<String, Cashier> own = read(file);
      Cashier changed = edit.apply(own);
      own.put(changed.name(), changed);
      DurableFiles.replace(file, json(own.values()));
    }
  }

  private Map<String, Cashier> read(Path source) throws IOException {
    Map<String, Cashier> byName = new LinkedHashMap<>();
    try {
      JsonFields.readList(source, VERSION, "cashiers", this::cashier)
          .forEach(each -> byName.put(each.name(), each));
    } catch (NoSuchFileException _) {
      // No cashier has been added yet.
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; correct it, or restore it from a backup"
              .formatted(source, e.getMessage()),
          e);
    }
    return byName;
  }

  private Cashier cashier(StrictJson json) {
    JsonFields fields = JsonFields.read(json, "name", "token", "limit", "codeSha256");
    Token token = fields.token(committee.get());
    return new Cashier(
        fields.text("name"),
        token,
        token.parseAmount(fields.text("limit")),
        fields.text("codeSha256"));
  }

  static String json(Collection<Cashier> cashiers) {
    ObjectNode json = Output.object().put("version", VERSION);
    ArrayNode list = json.putArray("cashiers");
    for (Cashier each : cashiers) {
      list.addObject()
          .put("name", each.name())
          .put("token", each.token().symbol())
          .put("limit", each.token().format(each.limit()))
          .put("codeSha256", each.codeHash());
    }
    return json.toPrettyString() + "\n";
  }
}
