package io.meshpay.protocol.treehead;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.json.InvalidJsonException;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.util.Map;

/**
 * Reads and writes the JSON form of a signed tree head, used in files and in an authority's status:
 *
 * <pre>{@code
 * {"authority":"authority-1","epoch":"1","committeeId":"<64 hex digits>","treeSize":"4096",
 *  "timestampMicros":"1795262400000000","root":"<64 hex digits>","signature":"<128 hex digits>"}
 * }</pre>
 *
 * <p>64-bit numbers are decimal strings. All fields are required. Unknown fields are skipped for
 * forward compatibility; see {@link StrictJson}. The head of one of several shards also has {@code
 * "requires":["shards"],"shard":2,"shards":4}, so that a reader without shards refuses it.
 */
public final class TreeHeadJson {
  /** The field of an authority's status that contains its latest tree head. */
  public static final String STATUS_FIELD = "treeHead";

  /** A field that every status has, used to recognize one. */
  private static final String STATE_FIELD = "state";

  private static final String SHARDS = "shards";

  private TreeHeadJson() {}

  /**
   * Parses a tree head that is either the whole text or the {@code treeHead} field of an object,
   * such as an authority's status. Does not verify the signature.
   *
   * @throws InvalidJsonException with the error and its location
   */
  public static SignedTreeHead parse(String text) {
    requireHead(text);
    Draft draft = new Draft();
    StrictJson.readPart(text, STATUS_FIELD, draft::fields);
    return draft.head();
  }

  /** As {@link #parse}, but also accepts the head of a shard. */
  public static ShardTreeHead parseWithShard(String text) {
    requireHead(text);
    Draft draft = new Draft();
    StrictJson.readPart(text, STATUS_FIELD, draft::fields, draft::shardFields);
    try {
      return new ShardTreeHead(draft.shard, draft.shards, draft.head());
    } catch (IllegalArgumentException e) {
      throw new InvalidJsonException(String.valueOf(e.getMessage()));
    }
  }

  private static void requireHead(String text) {
    if (StrictJson.hasField(text, STATE_FIELD) && !StrictJson.hasField(text, STATUS_FIELD)) {
      throw new InvalidJsonException(
          "this /status response has no tree head yet; fetch it again when the"
              + " authority is ready");
    }
  }

  /** Returns the JSON form that {@link #parseWithShard} reads. */
  public static String writeWithShard(ShardTreeHead head) {
    String whole = write(head.signed());
    return head.shards() == 1
        ? whole
        : "{\n  \"requires\": [\"shards\"],\n  \"shard\": %d,\n  \"shards\": %d,%s"
            .formatted(head.shard(), head.shards(), whole.substring(1));
  }

  /** Returns the JSON form that {@link #parse} reads. None of the strings needs escaping. */
  public static String write(SignedTreeHead signed) {
    return """
    {
      "authority": "%s",
      "epoch": "%d",
      "committeeId": "%s",
      "treeSize": "%d",
      "timestampMicros": "%d",
      "root": "%s",
      "signature": "%s"
    }
    """
        .formatted(
            signed.authority(),
            signed.epoch(),
            signed.committeeId().toHex(),
            signed.head().treeSize(),
            signed.head().timestampMicros(),
            signed.head().root().toHex(),
            signed.signature().toHex());
  }

  /**
   * Mutable parser state. The initial values are placeholders that are always overwritten before
   * use.
   */
  private static final class Draft {
    private String authority = "-";
    private long epoch;
    private Digest committeeId = Digest.of(new byte[Digest.BYTES]);
    private long treeSize;
    private long timestampMicros;
    private Digest root = committeeId;
    private Signature signature = Signature.of(new byte[Signature.BYTES]);

    private int shard;
    private int shards = 1;

    Map<String, Runnable> shardFields(StrictJson json) {
      return Map.of(
          "requires", () -> json.requires(SHARDS),
          "shard", () -> shard = json.integer(),
          "shards", () -> shards = json.integer());
    }

    Map<String, Runnable> fields(StrictJson json) {
      return Map.of(
          "authority", () -> authority = json.text(Draft::name),
          "epoch", () -> epoch = json.decimal(),
          "committeeId", () -> committeeId = json.text(Digest::fromHex),
          "treeSize", () -> treeSize = json.decimal(),
          "timestampMicros", () -> timestampMicros = json.decimal(),
          "root", () -> root = json.text(Digest::fromHex),
          "signature", () -> signature = json.text(Signature::fromHex));
    }

    private static String name(String text) {
      if (!Committee.isName(text)) {
        throw new IllegalArgumentException("not an authority name");
      }
      return text;
    }

    SignedTreeHead head() {
      return new SignedTreeHead(
          authority, epoch, committeeId, new TreeHead(treeSize, timestampMicros, root), signature);
    }
  }
}
