package io.meshpay.load.report;

import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Which of the protections of a production authority were on during a load test. */
public record Protections(State meshKey, State fsync, State accountQuotas) {
  // The names of the settings of a result, which it has only if the generator knows them.
  public static final String MESH_KEY = "meshKey";
  public static final String JOURNAL_SYNC = "journalSync";
  public static final String ACCOUNT_QUOTAS = "accountQuotas";

  public static final Protections WITHOUT_QUOTAS = new Protections(State.ON, State.ON, State.OFF);

  /** The state of one protection. */
  public enum State {
    ON,
    OFF,
    UNKNOWN;

    private static State of(@Nullable Object setting, String whenOn) {
      if (setting == null) {
        return UNKNOWN;
      }
      String text = setting instanceof JsonNode node ? node.asString("") : setting.toString();
      return text.equals(whenOn) ? ON : OFF;
    }

    private String json() {
      return name().toLowerCase(Locale.ROOT);
    }

    private String text() {
      return this == OFF ? name() : json();
    }
  }

  /** Returns those of a temporary authority, which always has a mesh key. */
  public static Protections ofTemporary(String journalSync, boolean hasQuotas) {
    return of(true, journalSync, hasQuotas);
  }

  static Protections of(Function<String, @Nullable Object> settings) {
    return of(
        settings.apply(MESH_KEY), settings.apply(JOURNAL_SYNC), settings.apply(ACCOUNT_QUOTAS));
  }

  private static Protections of(
      @Nullable Object meshKey, @Nullable Object sync, @Nullable Object quotas) {
    return new Protections(
        State.of(meshKey, "true"), State.of(sync, "commit"), State.of(quotas, "true"));
  }

  /** Returns the line of a text report. */
  public String line() {
    return "protections  mesh key %s, fsync %s, account quotas %s%n"
        .formatted(meshKey.text(), fsync.text(), accountQuotas.text());
  }

  void putInto(ObjectNode result) {
    result
        .putObject("protections")
        .put(MESH_KEY, meshKey.json())
        .put("fsync", fsync.json())
        .put(ACCOUNT_QUOTAS, accountQuotas.json());
  }
}
