package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.site.accounts.custody.SiteState.Till;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The operations {@code till/login} and {@code till/stall-names}, which need no quorum. */
final class TillOperations {
  private final Custody site;
  private final TillLogins logins;
  private final Committee committee;
  private final Signer gateway;
  private final PriceLists prices;

  /** The last signed name of each stall, because every web node polls all of them. */
  private final Map<String, ObjectNode> signedNames = new ConcurrentHashMap<>();

  /**
   * @param committee of any epoch, because names, prices and read keys are signed for the genesis
   */
  TillOperations(Custody site, TillLogins logins, Committee committee, Signer gateway) {
    this.site = site;
    this.logins = logins;
    this.committee = committee;
    this.gateway = gateway;
    prices = new PriceLists(site.actions());
  }

  ObjectNode login(SiteRequest request) throws SiteRefusal, LedgerException {
    Till till = logins.authenticate(request.caller());
    CustodialStall stall = till.stall();
    ObjectNode json = CustodyJson.object();
    json.putObject("terminal").put("id", till.terminal().id()).put("name", till.terminal().name());
    json.putObject("stall").put("id", stall.id()).setAll(signedName(stall));
    json.set("priceList", prices.current(stall.id()).sign(committee, gateway, stall.account()));
    return json.put("readKey", site.keys().readKey(committee, stall.id()))
        .put("token", site.plan().token())
        .put("refundRemainingUnits", Long.toString(site.refundLimit().remainingUnits(stall)))
        .put("salesEnded", site.state().hasSalesEnded());
  }

  ObjectNode stallNames() {
    SiteState state = site.state();
    ObjectNode json = CustodyJson.object();
    ArrayNode open = json.putArray("stalls");
    ArrayNode withdrawn = json.putArray("withdrawn");
    for (CustodialStall each : state.stalls()) {
      if (each.status() == CustodialStall.Status.OPEN) {
        open.add(signedName(each));
      } else {
        withdrawn.add(each.address());
      }
    }
    return json.put("salesEnded", state.hasSalesEnded());
  }

  private ObjectNode signedName(CustodialStall stall) {
    return Objects.requireNonNull(
        signedNames.compute(
            stall.id(),
            (id, known) ->
                known != null && known.path("name").asString().equals(stall.name())
                    ? known
                    : site.keys().signedName(committee, gateway, id, stall.name())));
  }
}
