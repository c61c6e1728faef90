package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.api.JsonFields;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state of an operation at one time, and its encoding as a line of the journal. A later entry
 * with the same key supersedes it.
 */
record JournalEntry(Operation operation, State state, long atMillis) {
  /** The journal stores these names. */
  enum State {
    /** The request may have reached the gateway; its outcome is unknown. */
    STARTED,
    DONE,
    REFUSED
  }

  boolean is(Operation.Kind kind, State expected) {
    return operation.kind() == kind && state == expected;
  }

  /** Whether the desk has paid a withdrawal with this operation. */
  boolean isPayout() {
    return is(Operation.Kind.CASH_OUT, State.DONE) || is(Operation.Kind.CORRECTION, State.DONE);
  }

  /** Returns the entry as the journal and the desk API show it. */
  ObjectNode toJson() {
    ObjectNode json =
        Output.object()
            .put("kind", operation.kind().name())
            .put("key", operation.key())
            .put("cashier", operation.cashier())
            .put("address", operation.address())
            .put("token", operation.token().symbol())
            .put("units", Long.toString(operation.amount()))
            .put("sequenceNumber", Long.toString(operation.sequenceNumber()))
            .put("state", state.name())
            .put("atMillis", Long.toString(atMillis));
    if (!operation.topUp().isEmpty()) {
      json.put("topUp", operation.topUp());
    }
    if (!operation.organiser().isEmpty()) {
      json.put("organiser", operation.organiser());
    }
    if (!operation.serial().isEmpty()) {
      json.put("serial", operation.serial());
    }
    if (operation.counted() != null) {
      json.put("countedUnits", operation.counted().toString());
    }
    return json;
  }

  /**
   * Parses the text of {@link #toJson}; throws {@link IllegalArgumentException} if it is invalid.
   */
  static JournalEntry parse(String text, Committee committee) {
    JsonFields fields =
        JsonFields.parse(
            text,
            List.of(
                "kind",
                "key",
                "cashier",
                "address",
                "token",
                "units",
                "sequenceNumber",
                "state",
                "atMillis"),
            List.of("topUp", "organiser", "countedUnits", "serial"));
    Operation operation =
        new Operation(
            Operation.Kind.valueOf(fields.text("kind")),
            fields.text("key"),
            fields.text("cashier"),
            fields.text("address"),
            fields.token(committee),
            Long.parseLong(fields.text("units")),
            Long.parseLong(fields.text("sequenceNumber")),
            fields.textOrEmpty("topUp"),
            fields.textOrEmpty("organiser"),
            fields.has("countedUnits") ? Long.valueOf(fields.text("countedUnits")) : null,
            fields.textOrEmpty("serial"));
    return new JournalEntry(
        operation, State.valueOf(fields.text("state")), Long.parseLong(fields.text("atMillis")));
  }
}
