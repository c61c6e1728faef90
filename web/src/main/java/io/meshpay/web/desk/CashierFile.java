package io.meshpay.web.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.web.api.JsonFields;
import io.meshpay.web.api.LoginCodes;
import io.meshpay.web.api.LoginIndex;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads and writes {@code cashiers.json}. Thread-safe. */
final class CashierFile {
  static final int CASHIERS_MAX = 1_000;
  private static final int VERSION = 1;

  private final Path file;
  private final Supplier<Committee> committee;
  private final LoginIndex logins;

  CashierFile(Path directory, Supplier<Committee> committee) {
    file = directory.resolve("cashiers.json");
    this.committee = committee;
    logins = new LoginIndex(file, this::namesByHash);
  }

  Path path() {
    return file;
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
    return logins.nameOf(code);
  }

  private Map<String, String> namesByHash() throws IOException {
    Map<String, String> names = new HashMap<>();
    read().forEach(each -> names.put(each.codeHash(), each.name()));
    return names;
  }

  /** Returns all cashiers, including revoked ones, as a list that the caller may modify. */
  List<Cashier> read() throws IOException {
    List<Cashier> cashiers = new ArrayList<>();
    try (Reader reader = Files.newBufferedReader(file)) {
      StrictJson.read(
          reader,
          json ->
              Map.of(
                  "version", () -> JsonFields.requireVersion(json, VERSION),
                  "cashiers", () -> json.array(() -> cashiers.add(cashier(json)))));
    } catch (NoSuchFileException _) {
      // No cashier has been added yet.
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; correct it, or delete it and add the cashiers again"
              .formatted(file, e.getMessage()),
          e);
    }
    return cashiers;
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

  /** Replaces the file. The caller holds its {@link EditLock}. */
  void write(List<Cashier> cashiers) throws IOException {
    ObjectNode json = Output.object().put("version", VERSION);
    ArrayNode list = json.putArray("cashiers");
    for (Cashier each : cashiers) {
      list.addObject()
          .put("name", each.name())
          .put("token", each.token().symbol())
          .put("limit", each.token().format(each.limit()))
          .put("codeSha256", each.codeHash());
    }
    DurableFiles.replace(file, json.toPrettyString() + "\n");
  }
}
