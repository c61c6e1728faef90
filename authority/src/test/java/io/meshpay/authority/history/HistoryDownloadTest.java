package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.net.Requests;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Downloads one payer's history as the last of four members, on a virtual clock. */
final class HistoryDownloadTest {
  private static final TestCommittee FIRST = TestCommittee.of(1, 1, 1, 1).withEpochs();
  private static final Committee SECOND = FIRST.next().committee();
  private static final SigningKey PAYER = TestCommittee.key(1);

  /** What each peer has, by index. A peer without an entry is silent. */
  private final Map<Integer, List<Certificate>> served = new HashMap<>();

  private final Queue<ChangeNetwork.Reply> replies = new ArrayDeque<>();
  private final List<Certificate> stored = new ArrayList<>();
  private int ignoresFirstNumber = -1;
  private long nowMicros;
  private Requests requests = new Requests(this::serve, () -> nowMicros);

  private static TransferCertificate paid(long amount, long number) {
    return FIRST.certificate(
        FIRST.order(PAYER, TestCommittee.key(2).publicKey(), amount, number), 0, 1, 2);
  }

  /** Serves pages of one certificate. */
  private void serve(AuthorityMember peer, Message.Request request) {
    SyncRequest sync = (SyncRequest) request;
    int index = SECOND.indexOf(peer.key());
    List<Certificate> own = served.get(index);
    if (own != null) {
      List<Certificate> page =
          own.stream()
              .filter(each ->
                  index == ignoresFirstNumber
                      || each.order().sequenceNumber() >= sync.firstSequenceNumber())
              .limit(1)
              .toList();
      replies.add(
          new ChangeNetwork.Reply(
              peer, new SyncResponse(sync.requestId(), sync.account(), 0, page)));
    }
  }

  private HistoryDownload start(long end) {
    return start(end, HistoryDownload.Position.START);
  }

  private HistoryDownload start(long end, HistoryDownload.Position from) {
    return new HistoryDownload(
        new CertificateCheck(SECOND, SignatureVerifiers.best()),
        3,
        SECOND.epoch(),
        requests,
        List.of(new HistoryDownload.Payer(PAYER.publicKey(), end)),
        from,
        (certificate, _) -> stored.add(certificate));
  }

  private void runMinutes(HistoryDownload download, long minutes) {
    for (long end = nowMicros + minutes * 60_000_000; !download.isComplete() && nowMicros < end; ) {
      long dueMicros = requests.tick();
      ChangeNetwork.Reply reply = replies.poll();
      if (reply == null) {
        nowMicros = dueMicros;
      } else {
        requests.onResponse(reply.from(), reply.response());
      }
    }
  }

  @Test
  void believesNoCertificateThatOnlyOneMemberServes() {
    List<Certificate> real = List.of(paid(1, 0), paid(2, 1));
    served.put(0, List.of(real.getFirst(), paid(99, 1)));
    served.put(1, real);
    HistoryDownload download = start(2);

    runMinutes(download, 5);
    assertEquals(real.subList(0, 1), stored);
    assertTrue(download.hasStalled());
    assertFalse(download.isComplete());

    served.put(2, real);
    runMinutes(download, 10);
    assertEquals(real, stored);
    assertTrue(download.isComplete());
  }

  @Test
  void resumesAfterTheLastStoredCertificate() throws Exception {
    List<Certificate> real = List.of(paid(1, 0), paid(2, 1), paid(3, 2));
    served.put(0, real.subList(0, 2));
    served.put(1, real.subList(0, 2));
    HistoryDownload interrupted = start(3);
    runMinutes(interrupted, 1);
    HistoryDownload.Position position =
        HistoryDownload.Position.parse(interrupted.position().toBytes());
    assertEquals(2, position.obtained(List.of(new HistoryDownload.Payer(PAYER.publicKey(), 3))));

    requests = new Requests(this::serve, () -> nowMicros);
    replies.clear();
    served.put(0, real);
    served.put(1, real);
    HistoryDownload resumed = start(3, position);
    runMinutes(resumed, 1);
    assertEquals(real, stored);
    assertTrue(start(3, resumed.position()).isComplete());
  }

  @Test
  void skipsAnInvalidCertificateOfTheAgreedOrderAndStopsAtTheOpening() {
    TransferCertificate real = paid(1, 0);
    served.put(0, List.of(FIRST.certificate(real.order(), 0), paid(2, 1)));
    served.put(1, List.of(real, paid(2, 1)));

    runMinutes(start(1), 1);

    assertEquals(List.of(real), stored);
  }

  @Test
  void passesAThawWhoseTransferOnlyOneMemberHasExecuted() {
    TransferCertificate before = paid(1, 0);
    ThawOrder order =
        ThawOrder.sign(PAYER, FIRST.context(), List.of(before.order(), paid(2, 0).order()));
    Certificate thaw =
        new ThawCertificate(
            FIRST.committee().epoch(),
            order,
            IntStream.range(0, 3).mapToObj(index -> FIRST.vote(index, order.digest())).toList());
    Certificate after = paid(3, 2);
    served.put(0, List.of(before, thaw, after));
    served.put(1, List.of(thaw, after));
    // A faulty member keeps offering another order under the thawed number.
    ignoresFirstNumber = 2;
    served.put(2, List.of(paid(99, 0)));

    runMinutes(start(3), 1);

    assertEquals(List.of(thaw, after), stored);
  }
}
