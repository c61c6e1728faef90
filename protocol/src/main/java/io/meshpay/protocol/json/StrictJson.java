package io.meshpay.protocol.json;

import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.text.Spelling;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/**
 * A strict streaming parser for JSON documents that have a known schema and can be of any length.
 * It rejects missing or duplicate fields, wrong types and trailing content, and reports the
 * location.
 *
 * <p>Unknown fields are skipped so that later versions can add fields. If a later version adds a
 * feature that readers must not ignore, it lists the feature in a {@value #REQUIRES} array, which
 * any object may have. A reader rejects a document that lists a feature it does not support. This
 * version supports no such features.
 */
public final class StrictJson {
  private static final JsonFactory FACTORY =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /** The field that lists the features a reader must support. */
  private static final String REQUIRES = "requires";

  /** Matches the hints for programmers that Jackson appends to its error messages. */
  private static final Pattern HINT =
      Pattern.compile("(: enable `| \\(start marker|\\? \\(not recognized).*");

  private static final Pattern DECIMAL = Pattern.compile("0|[1-9][0-9]{0,18}");

  private final JsonParser parser;

  private StrictJson(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Reads one document.
   *
   * @param fieldsOf given the parser, returns a handler for each field of the top-level object, by
   *     name
   * @throws InvalidJsonException with the error and its location
   */
  public static void read(Reader reader, Function<StrictJson, Map<String, Runnable>> fieldsOf) {
    read(reader, fieldsOf, _ -> Map.of());
  }

  /** Like {@link #read(Reader, Function)}, for a document that also has optional fields. */
  public static void read(
      Reader reader,
      Function<StrictJson, Map<String, Runnable>> fieldsOf,
      Function<StrictJson, Map<String, Runnable>> optionalOf) {
    try (JsonParser parser = parser(SavedText.withoutMark(reader))) {
      StrictJson json = new StrictJson(parser);
      if (parser.nextToken() == null) {
        throw new InvalidJsonException("the document is empty");
      }
      json.object(fieldsOf.apply(json), optionalOf.apply(json));
      if (parser.nextToken() != null) {
        throw json.wrong("unexpected content after the end");
      }
    } catch (JacksonException e) {
      throw syntaxError(e);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /**
   * Reads a document that is either the whole text or the field {@code name} of an enclosing
   * object, whose other fields are ignored.
   *
   * @param fieldsOf as in {@link #read}
   * @throws InvalidJsonException with the error and its location
   */
  public static void readPart(
      String text, String name, Function<StrictJson, Map<String, Runnable>> fieldsOf) {
    readPart(text, name, fieldsOf, _ -> Map.of());
  }

  /** As {@link #readPart(String, String, Function)}, with optional fields. */
  public static void readPart(
      String text,
      String name,
      Function<StrictJson, Map<String, Runnable>> fieldsOf,
      Function<StrictJson, Map<String, Runnable>> optionalOf) {
    if (!hasField(text, name)) {
      read(new StringReader(text), fieldsOf, optionalOf);
      return;
    }
    try (JsonParser parser = parser(text)) {
      StrictJson json = new StrictJson(parser);
      parser.nextToken();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        boolean isWanted = name.equals(parser.currentName());
        parser.nextToken();
        if (isWanted) {
          json.object(fieldsOf.apply(json), optionalOf.apply(json));
        } else {
          parser.skipChildren();
        }
      }
    } catch (JacksonException e) {
      throw syntaxError(e);
    }
  }

  /**
   * Returns whether the text is exactly one JSON object that has the given field.
   *
   * @throws InvalidJsonException if the text is not JSON
   */
  public static boolean hasField(String text, String name) {
    try (JsonParser parser = parser(text)) {
      boolean found = false;
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        found |= name.equals(parser.currentName());
        parser.nextToken();
        parser.skipChildren();
      }
      return parser.nextToken() == null && found;
    } catch (JacksonException e) {
      throw syntaxError(e);
    }
  }

  private static JsonParser parser(Reader reader) {
    return FACTORY.createParser(ObjectReadContext.empty(), reader);
  }

  private static JsonParser parser(String text) {
    return FACTORY.createParser(ObjectReadContext.empty(), SavedText.withoutMark(text));
  }

  private static InvalidJsonException unreadable(IOException e) {
    return new InvalidJsonException(
        e instanceof CharacterCodingException
            ? "the input is not UTF-8 text; save it as UTF-8"
            : "the input cannot be read: " + e.getMessage(),
        e);
  }

  private static InvalidJsonException syntaxError(JacksonException e) {
    if (e.getCause() instanceof IOException failure) {
      return unreadable(failure);
    }
    String reason = HINT.matcher(String.valueOf(e.getOriginalMessage())).replaceFirst("");
    return new InvalidJsonException("invalid JSON: " + reason + at(e.getLocation()), e);
  }

  /** Reads an object that has at least these fields, in any order. */
  public void object(Map<String, Runnable> fields) {
    object(fields, Map.of());
  }

  /** Reads an object with required and optional fields, in any order. */
  public void object(Map<String, Runnable> fields, Map<String, Runnable> optional) {
    expect(JsonToken.START_OBJECT, "an object");
    Set<String> seen = new HashSet<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      seen.add(name);
      parser.nextToken();
      Runnable field = fields.getOrDefault(name, optional.get(name));
      if (field != null) {
        field.run();
      } else if (name.equals(REQUIRES)) {
        array(this::refuseRequirement);
      } else {
        parser.skipChildren();
      }
    }
    for (String name : fields.keySet()) {
      if (!seen.contains(name)) {
        throw missing(name, seen);
      }
    }
  }

  /**
   * Reads a {@code requires} array in an object that supports one feature.
   *
   * @return whether the array names that feature
   */
  public boolean requires(String supported) {
    Set<String> features = new HashSet<>();
    array(() -> {
      if (!text().equals(supported)) {
        refuseRequirement();
      }
      features.add(supported);
    });
    return !features.isEmpty();
  }

  private void refuseRequirement() {
    throw wrong(
        "requires the feature \""
            + text()
            + "\", which this version does not support; upgrade MeshPay");
  }

  private InvalidJsonException missing(String name, Set<String> seen) {
    String meant = Spelling.nearest(name, seen);
    return wrong(
        "field \""
            + name
            + "\" is missing"
            + (meant == null ? "" : "; is it misspelled as \"" + meant + "\"?"));
  }

  /** Reads an array, calling {@code element} for each element. */
  public void array(Runnable element) {
    expect(JsonToken.START_ARRAY, "an array");
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      element.run();
    }
  }

  /** Reads a string. */
  public String text() {
    expect(JsonToken.VALUE_STRING, "a string");
    return parser.getString();
  }

  /**
   * Reads a string and converts it with {@code meaning}, reporting conversion errors with their
   * location.
   */
  public <T> T text(Function<String, T> meaning) {
    String text = text();
    try {
      return meaning.apply(text);
    } catch (IllegalArgumentException | InvalidAddressException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reads a 64-bit number encoded as a string, because many JSON parsers lose precision on large
   * numbers.
   */
  public long decimal() {
    return text(text -> {
      if (!DECIMAL.matcher(text).matches()) {
        throw new IllegalArgumentException(
            "not a number of 0..2^63-1 written as a string: " + text);
      }
      return Long.parseLong(text);
    });
  }

  /** Reads a 32-bit number. */
  public int integer() {
    expect(JsonToken.VALUE_NUMBER_INT, "a whole number");
    return parser.getIntValue();
  }

  /** Reads {@code true} or {@code false}. */
  public boolean bool() {
    if (parser.currentToken() != JsonToken.VALUE_TRUE) {
      expect(JsonToken.VALUE_FALSE, "true or false");
    }
    return parser.getBooleanValue();
  }

  /** Returns an exception with the message and the current location in the document. */
  public InvalidJsonException wrong(String message) {
    String pointer = parser.streamReadContext().pathAsPointer().toString();
    String where = pointer.isEmpty() ? "the document" : pointer;
    return new InvalidJsonException(where + ": " + message + at(parser.currentTokenLocation()));
  }

  private void expect(JsonToken token, String name) {
    if (parser.currentToken() != token) {
      throw wrong("expected " + name);
    }
  }

  /** Formats a location. Jackson reports none for violations of some of its limits. */
  private static String at(@Nullable TokenStreamLocation location) {
    if (location == null || location.getLineNr() < 0) {
      return "";
    }
    return " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
  }
}
