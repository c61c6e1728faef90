package io.meshpay.protocol.committee;

import io.meshpay.protocol.json.InvalidJsonException;
import io.meshpay.protocol.json.StrictJson;
import java.io.Reader;
import java.util.Map;
import java.util.function.Function;

/**
 * Parses committee and genesis JSON files, reporting every error as an {@link
 * InvalidCommitteeException}.
 */
final class CommitteeFileParser {
  private CommitteeFileParser() {}

  static void read(Reader reader, Function<StrictJson, Map<String, Runnable>> fieldsOf) {
    read(reader, fieldsOf, _ -> Map.of());
  }

  static void read(
      Reader reader,
      Function<StrictJson, Map<String, Runnable>> fieldsOf,
      Function<StrictJson, Map<String, Runnable>> optionalOf) {
    try {
      StrictJson.read(reader, fieldsOf, optionalOf);
    } catch (InvalidJsonException e) {
      throw new InvalidCommitteeException(String.valueOf(e.getMessage()), e);
    }
  }
}
