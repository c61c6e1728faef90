package io.meshpay.authority.status;

import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.authority.peer.equivocation.EquivocationView;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.treehead.ShardTreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON body of {@code /status}. Counts are decimal strings, as in all of MeshPay's JSON,
 * because many parsers lack 64-bit integers.
 *
 * @param peers null until the peer protocols have started
 * @param equivocators the known equivocations
 * @param ledger the ledger's statistics; during startup it is {@link LedgerStats#NONE}, and the
 *     JSON omits the ledger fields
 */
public record StatusReport(
    AuthorityInfo info,
    ServiceState.Current now,
    LedgerStats ledger,
    @Nullable ShardTreeHead treeHead,
    RuntimeStats runtimeStats,
    SegmentStats segments,
    Warnings warnings,
    @Nullable CommitteeView peers,
    EquivocationView equivocators) {
  /**
   * The maximum number of accounts listed here. {@code meshpay authority equivocations} lists all.
   */
  private static final int EQUIVOCATORS_MAX = 3;

  /**
   * Frequently changing values.
   *
   * @param durablePosition the last fsynced journal position
   */
  record RuntimeStats(
      String endpoint,
      long connections,
      long queueDepth,
      long uptimeSeconds,
      long durablePosition) {}

  /** Problems that do not stop the authority. Each is null if absent. */
  record Warnings(
      @Nullable String journalDamage, @Nullable String clock, @Nullable String endpoint) {
    static final Warnings NONE = new Warnings(null, null, null);
  }

  ObjectNode toJson() {
    ObjectNode body =
        JsonTrees.object()
            .put("name", info.name())
            .put("version", info.version())
            .put("state", now.state().name());
    if (!now.reason().isEmpty()) {
      body.put("reason", now.reason());
    }
    putUnlessNull(body, "journalDamage", warnings.journalDamage());
    putUnlessNull(body, "clockDoubt", warnings.clock());
    putUnlessNull(body, "endpointDoubt", warnings.endpoint());
    putUnlessEmpty(body, "deletionHeldBy", segments.heldBy());
    String trials = info.verifier().trials();
    if (!trials.isEmpty()) {
      body.put("verifierTrials", trials);
    }
    if (!info.fallbacks().isEmpty()) {
      body.set("fallbacks", JsonTrees.strings(info.fallbacks()));
    }
    if (peers != null) {
      putPeers(body, peers);
    }
    if (!ledger.equals(LedgerStats.NONE)) {
      putLedger(body);
    }
    if (treeHead != null) {
      body.set(TreeHeadJson.STATUS_FIELD, JsonTrees.parse(TreeHeadJson.writeWithShard(treeHead)));
    }
    if (info.index() >= 0) {
      body.put("authorityIndex", info.index());
    }
    PublicKey key = info.key();
    if (key != null) {
      body.put("publicKey", key.toHex());
    }
    return body.put("epoch", Long.toString(info.epoch()))
        .put("committeeId", info.committeeId().toHex())
        .put("endpoint", runtimeStats.endpoint())
        .put("transport", info.transport())
        .put("verifier", info.verifier().name())
        .put("signer", info.signer())
        .put("journalSync", info.journalSync())
        .put("accountsMax", Long.toString(info.accountsMax()))
        .put("segmentsArchived", Long.toString(segments.archived()))
        .put("segmentsDeleted", Long.toString(segments.deleted()))
        .put("archiveFailures", Long.toString(segments.failures()))
        .put("connections", Long.toString(runtimeStats.connections()))
        .put("queueDepth", Long.toString(runtimeStats.queueDepth()))
        .put("uptimeSeconds", Long.toString(runtimeStats.uptimeSeconds()));
  }

  private static void putUnlessNull(ObjectNode body, String field, @Nullable String text) {
    if (text != null) {
      body.put(field, text);
    }
  }

  /** Returns the fields that describe the contact with the peers. */
  static ObjectNode contact(CommitteeView seen) {
    ObjectNode body = JsonTrees.object().put("contact", seen.contact().name());
    putUnlessEmpty(body, "unheard", seen.unheard());
    putUnlessEmpty(body, "unreachable", seen.unreachable());
    putUnlessEmpty(body, "rolledBack", seen.rolledBack());
    putUnlessEmpty(body, "historyGap", seen.historyGap());
    if (seen.contact() != ContactState.CONNECTED) {
      body.put("contactReason", seen.describeContact());
    }
    return body;
  }

  private static void putUnlessEmpty(ObjectNode body, String field, List<String> names) {
    if (!names.isEmpty()) {
      body.set(field, JsonTrees.strings(names));
    }
  }

  private void putPeers(ObjectNode body, CommitteeView seen) {
    body.setAll(contact(seen));
    body.put("certificatesFetched", Long.toString(seen.certificatesFetched()));
    List<Equivocation> proofs = equivocators.proofs();
    body.put("equivocators", Integer.toString(proofs.size()));
    if (!proofs.isEmpty()) {
      ArrayNode newest = JsonTrees.array();
      proofs.reversed().stream()
          .limit(EQUIVOCATORS_MAX)
          .forEach(proof -> newest.add(Address.format(proof.payer())));
      body.set("newestEquivocators", newest);
    }
  }

  private void putLedger(ObjectNode body) {
    SegmentStats.DiskUsage taken = segments.usage();
    body.put("accounts", Long.toString(ledger.accounts()))
        .put("entries", Long.toString(ledger.entries()))
        .put("entriesReserved", Long.toString(ledger.entriesReserved()))
        .put("journalPosition", Long.toString(ledger.journalPosition()))
        // The durable position may have advanced since the ledger was read.
        .put(
            "journalDurablePosition",
            Long.toString(Math.min(runtimeStats.durablePosition(), ledger.journalPosition())))
        .put("journalFirstPosition", Long.toString(taken.firstPosition()))
        .put("journalSegments", Long.toString(taken.segments()))
        .put("journalBytes", Long.toString(taken.bytes()))
        .put("votes", Long.toString(ledger.votes()))
        .put("executions", Long.toString(ledger.executions()))
        .put("equivocations", Long.toString(ledger.equivocations()))
        .put("receiptConflicts", Long.toString(ledger.receiptConflicts()))
        .put("stateDigest", ledger.stateDigest().toHex());
  }
}
