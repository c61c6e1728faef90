package io.meshpay.authority.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.peer.equivocation.EquivocationView;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.pipeline.lanes.WorkSharingPool;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class StatusReportTest {
  /** A position of 0 would suggest that the authority has lost all its data. */
  @Test
  void omitsLedgerFieldsUntilLedgerIsOpen() throws Exception {
    JsonNode status = report(LedgerStats.NONE, 0);
    assertEquals("STARTING", status.path("state").asString());
    assertEquals(JsonTrees.array().add("a slower way"), status.path("fallbacks"));
    for (String field :
        List.of(
            "journalPosition",
            "journalDurablePosition",
            "journalSegments",
            "accounts",
            "stateDigest")) {
      assertFalse(status.has(field), field);
    }
  }

  @Test
  void distinguishesDurablePositionFromJournalPosition() throws Exception {
    Digest digest = Digest.of(new byte[Digest.BYTES]);
    LedgerStats ledger = new LedgerStats(2, 2, 0, 110, 60, 50, 0, 0, 0, digest);
    JsonNode broken = report(ledger, 100);
    assertEquals("110", broken.path("journalPosition").asString());
    assertEquals("100", broken.path("journalDurablePosition").asString());
    assertEquals("110", report(ledger, 115).path("journalDurablePosition").asString());
  }

  @Test
  void namesSilentPeers() throws Exception {
    JsonNode status =
        report(
            LedgerStats.NONE, 0, new CommitteeView(ContactState.DEGRADED, List.of("harbour"), 12));
    assertEquals("DEGRADED", status.path("contact").asString());
    assertEquals(JsonTrees.array().add("harbour"), status.path("unheard"));
    assertEquals("12", status.path("certificatesFetched").asString());
    JsonNode alone =
        report(LedgerStats.NONE, 0, new CommitteeView(ContactState.CONNECTED, List.of(), 0));
    assertFalse(alone.has("unheard"));
  }

  private static JsonNode report(LedgerStats ledger, long durablePosition) throws Exception {
    return report(ledger, durablePosition, null);
  }

  private static JsonNode report(
      LedgerStats ledger, long durablePosition, @Nullable CommitteeView peers) throws Exception {
    AuthorityInfo facts =
        new AuthorityInfo(
            "authority-1",
            "1",
            1,
            Digest.of(new byte[Digest.BYTES]),
            0,
            TestCommittee.key(1).publicKey(),
            "nio",
            new VerifierSelector(
                "authority-1",
                new AuthorityConfig.Verifier(SignatureVerifiers.best().name(), 1 << 16),
                WorkSharingPool.NONE),
            "any",
            "commit",
            1000,
            new AuthorityInfo.VotingPower(1, 1, 1),
            List.of("a slower way"));
    return new StatusReport(
            facts,
            new ServiceState().now(),
            ledger,
            null,
            new StatusReport.RuntimeStats("127.0.0.1:7400", 0, 0, 3, durablePosition),
            new SegmentStats(),
            StatusReport.Warnings.NONE,
            peers,
            EquivocationView.NONE)
        .toJson();
  }
}
