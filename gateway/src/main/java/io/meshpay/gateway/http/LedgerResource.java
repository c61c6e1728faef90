package io.meshpay.gateway.http;

import io.meshpay.gateway.ledger.LedgerException;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A resource of the gateway's HTTP API: a collection of ledger entries that callers can list, fetch
 * and post to.
 */
interface LedgerResource {
  /**
   * Returns the next entries in ledger order.
   *
   * @param number the last entry that the caller has seen; 0 for none
   */
  List<ObjectNode> after(long number, int entriesMax) throws LedgerException;

  /**
   * Like {@link #after}, but returns only the entries of one account. A resource without this
   * filter ignores it, like any unknown parameter.
   *
   * @throws IllegalArgumentException if the address is invalid
   */
  default List<ObjectNode> ofAddress(String address, long number, int entriesMax)
      throws LedgerException {
    return after(number, entriesMax);
  }

  /** Returns a single entry. */
  ApiResponse get(String id) throws LedgerException;

  /**
   * Handles a POST request.
   *
   * @param path the path below the collection; empty to create an entry
   * @throws IllegalArgumentException if the request is invalid; the message says why
   */
  ApiResponse post(String path, byte[] body) throws LedgerException;

  static JsonNode parse(byte[] body) {
    try {
      return JsonMapper.shared().readTree(body);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "the request body is not valid JSON: " + e.getOriginalMessage(), e);
    }
  }
}
