package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.Authority;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.HttpProbe;
import io.meshpay.authority.TestClient;
import io.meshpay.authority.TestPayments;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.treehead.SignedTreeHead;
import io.meshpay.protocol.treehead.SignedTreeHead.Standing;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.Await;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the rate limit and contents of signed tree heads. */
@Tag("slow")
final class TreeHeadSignerTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private TreeHeadSigner heads;
  private CompletableFuture<TreeHead> journal = new CompletableFuture<>();
  private long nanos =
      Long.MAX_VALUE - 10; // The monotonic clock has an arbitrary origin; here it overflows.
  private int looks;
  private int signatures;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
    Signer counting =
        new Signer() {
          @Override
          public PublicKey publicKey() {
            return folder.authorityKey.publicKey();
          }

          @Override
          public Signature sign(byte[] message) {
            signatures++;
            return folder.authorityKey.sign(message);
          }
        };
    heads =
        new TreeHeadSigner(
            () -> {
              looks++;
              return journal;
            },
            counting,
            folder.committee,
            () -> nanos);
  }

  private static TreeHead head(long size, long timestampMicros) {
    byte[] root = new byte[Digest.BYTES];
    root[0] = (byte) size;
    return new TreeHead(size, timestampMicros, Digest.of(root));
  }

  private SignedTreeHead ask() {
    assertTrue(heads.refresh().isDone());
    return Objects.requireNonNull(heads.latest());
  }

  @Test
  void frequentRequestsUseCachedHead() {
    journal = CompletableFuture.completedFuture(head(1, 5));
    SignedTreeHead first = ask();
    journal = CompletableFuture.completedFuture(head(2, 6));
    for (int i = 0; i < 1_000; i++) {
      assertSame(first, ask());
    }
    assertEquals(1, looks);
    assertEquals(1, signatures);
    nanos += TreeHeadSigner.REFRESH_INTERVAL_NANOS;
    assertEquals(head(2, 6), ask().head());
    assertEquals(2, signatures);
  }

  @Test
  void doesNotResignUnchangedJournal() {
    journal = CompletableFuture.completedFuture(head(7, 5));
    SignedTreeHead first = ask();
    for (int i = 1; i < 10; i++) {
      nanos += TreeHeadSigner.REFRESH_INTERVAL_NANOS;
      journal = CompletableFuture.completedFuture(head(7, 5 + i));
      assertSame(first, ask());
    }
    assertEquals(10, looks);
    assertEquals(1, signatures);
  }

  @Test
  void allowsOneReadInFlight() {
    var first = heads.refresh();
    nanos += 2 * TreeHeadSigner.REFRESH_INTERVAL_NANOS;
    assertSame(first, heads.refresh());
    assertNull(heads.latest());
    journal.complete(head(3, 5));
    assertEquals(3, Objects.requireNonNull(heads.latest()).head().treeSize());
    assertEquals(1, looks);
  }

  @Test
  void keepsLastHeadWhileTreeIsNotDurable() {
    journal = CompletableFuture.failedFuture(new IllegalStateException("not all is on the disk"));
    assertTrue(heads.refresh().isDone());
    assertNull(heads.latest());
    nanos += TreeHeadSigner.REFRESH_INTERVAL_NANOS;
    journal = CompletableFuture.completedFuture(head(3, 5));
    SignedTreeHead good = ask();
    nanos += TreeHeadSigner.REFRESH_INTERVAL_NANOS;
    journal = CompletableFuture.failedFuture(new IllegalStateException("not all is on the disk"));
    assertSame(good, ask());
  }

  @Test
  void timestampsIncreaseWhenClockGoesBack() {
    long last = -1;
    for (long micros : new long[] {100, 100, 50, 102, 200}) {
      nanos += TreeHeadSigner.REFRESH_INTERVAL_NANOS;
      journal = CompletableFuture.completedFuture(head(last + 2, micros));
      SignedTreeHead signed = ask();
      assertTrue(signed.head().timestampMicros() > last, signed.toString());
      assertEquals(Standing.GENUINE, signed.check(folder.committee, SignatureVerifiers.best()));
      last = signed.head().timestampMicros();
    }
    assertEquals(200, last);
  }

  @Test
  void statusOfRealAuthorityContainsSignedHead() throws Exception {
    Authority authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort());
        TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(AuditFixture.PAYEE, 300, 0)));
      assertGenuine(2, http.get("/status").body());
    } finally {
      assertTrue(authority.stop());
    }
    authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      assertGenuine(2, http.get("/status").body());
    } finally {
      assertTrue(authority.stop());
    }
  }

  @Test
  void signsHeadWithIntervalSyncWhileIdle() throws Exception {
    JournalConfig interval = new JournalConfig("interval", true, 1 << 20, 3_600, 1 << 22);
    Authority authority = AuthorityFixture.start(folder.with(interval));
    try (HttpProbe http = new HttpProbe(authority.httpPort());
        TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.certify(payments.request(AuditFixture.PAYEE, 300, 0));
      Await.until(() -> "1".equals(size(http.get("/status").body())));
      assertGenuine(1, http.get("/status").body());
    } finally {
      assertTrue(authority.stop());
    }
  }

  private static String size(String status) {
    JsonNode head = JsonTrees.parse(status).path("treeHead");
    return head.path("treeSize").asString();
  }

  private void assertGenuine(long size, String status) {
    SignedTreeHead head = TreeHeadJson.parse(status);
    assertEquals(size, head.head().treeSize());
    assertEquals("authority-1", head.authority());
    assertEquals(Standing.GENUINE, head.check(folder.committee, SignatureVerifiers.best()));
  }
}
