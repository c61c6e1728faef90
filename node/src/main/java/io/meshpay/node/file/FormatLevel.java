package io.meshpay.node.file;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The formats that a server may write, named after the first release that reads them. Data keeps
 * its level until the operator finalizes an upgrade, so that the previous release can still open
 * it.
 *
 * <p>A level only rises, and limits only writers: a reader accepts every format that it knows,
 * because another machine may have been finalized first. See docs/spec/formats.md#format-levels.
 */
public enum FormatLevel {
  V1_1(1),
  V1_2(2),
  V1_3(3),
  V1_4(4);

  /** The level of data that names none. Older data is migrated to it when it is opened. */
  public static final FormatLevel OLDEST = V1_1;

  public static final FormatLevel LATEST = V1_4;

  private static final String FIELD = "formatLevel";
  private static final String MAX_FIELD = "formatLevelMax";

  private final int number;

  FormatLevel(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Returns null if this release does not know the level. */
  public static @Nullable FormatLevel of(int number) {
    return Stream.of(values()).filter(each -> each.number == number).findFirst().orElse(null);
  }

  /** Returns whether the formats of another level may be written. */
  public boolean allows(FormatLevel other) {
    return number >= other.number;
  }

  /** A feature must not depend on this, but ask {@link #allows} for the level that it needs. */
  public boolean isFinalized() {
    return this == LATEST;
  }

  /** Adds the level to a status page or a command's result. */
  public ObjectNode addTo(ObjectNode json) {
    return json.put(FIELD, number).put(MAX_FIELD, LATEST.number).put("finalized", isFinalized());
  }

  /** Returns whether the server with this status page may write this level. */
  public boolean isWrittenBy(JsonNode status) {
    return status.path(FIELD).asInt(OLDEST.number) >= number;
  }

  /** Returns whether the server with this status page can read this level. */
  public boolean isReadBy(JsonNode status) {
    return status.path(MAX_FIELD).asInt(OLDEST.number) >= number;
  }

  public static void register(MeterRegistry registry, Supplier<FormatLevel> level) {
    Gauge.builder("meshpay.upgrade.finalized", () -> level.get().isFinalized() ? 1 : 0)
        .description("0 while the server keeps to the formats of an earlier release, otherwise 1.")
        .register(registry);
  }
}
