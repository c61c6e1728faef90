package io.meshpay.web.site;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the gateway publishes about the stalls whose accounts it holds.
 *
 * @param names the entries for {@code stalls.json} of the stalls that are open
 * @param withdrawn the addresses of the others
 * @param payoutTerms the fields that tell visitors how to get their money back
 */
public record PublishedStalls(
    List<JsonNode> names, List<String> withdrawn, boolean salesEnded, ObjectNode payoutTerms) {
  private static final List<String> PAYOUT_FIELDS =
      List.of("cashOnly", "needsTown", "refunds", "donations");

  public static final PublishedStalls NONE =
      new PublishedStalls(List.of(), List.of(), false, JsonMapper.shared().createObjectNode());

  /** Reads a response of {@code /till/stall-names}, or what {@link #toJson} wrote. */
  public static PublishedStalls parse(JsonNode json) throws IOException {
    if (!json.path("stalls").isArray() || !json.path("salesEnded").isBoolean()) {
      throw new IOException("the list of stalls has no \"stalls\" or no \"salesEnded\"");
    }
    return new PublishedStalls(
        json.path("stalls").valueStream().toList(),
        json.path("withdrawn")
            .valueStream()
            .filter(JsonNode::isString)
            .map(JsonNode::asString)
            .toList(),
        json.path("salesEnded").asBoolean(),
        ((ObjectNode) json).deepCopy().retain(PAYOUT_FIELDS));
  }

  public ObjectNode toJson() {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    json.putArray("stalls").addAll(names);
    withdrawn.forEach(json.putArray("withdrawn")::add);
    json.put("salesEnded", salesEnded);
    return json.setAll(payoutTerms);
  }

  /**
   * Returns the body of {@code /stalls.json}. For a custodial stall, only the gateway's word
   * counts.
   *
   * @param signedByHand the entries of the node's own {@code stalls.json}
   */
  public ObjectNode mergedWith(Iterable<JsonNode> signedByHand) {
    Set<JsonNode> custodial = new HashSet<>();
    names.forEach(entry -> custodial.add(entry.path("address")));
    ObjectNode json = toJson();
    json.path("withdrawn").forEach(custodial::add);
    ArrayNode stalls = json.withArrayProperty("stalls");
    for (JsonNode entry : signedByHand) {
      if (!custodial.contains(entry.path("address"))) {
        stalls.add(entry);
      }
    }
    return json;
  }
}
