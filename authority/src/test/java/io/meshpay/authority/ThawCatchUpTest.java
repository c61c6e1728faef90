package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an in-process committee of four whose last member misses a thaw. */
@Tag("slow")
@Timeout(120)
final class ThawCatchUpTest {
  private static final int LAST = 3;
  private static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  @TempDir Path temporary;
  private final int[] ports = FreePorts.onLoopback(4).stream().mapToInt(port -> port).toArray();
  private final Map<Integer, Authority> running = new HashMap<>();
  private AuthorityFixture template;
  private TestCommittee committee;
  private ThawOrder thaw;

  ThawCatchUpTest() throws IOException {}

  @BeforeEach
  void create() throws Exception {
    template = new AuthorityFixture(temporary);
    committee = TestCommittee.atPorts(ports).openedWith(template.genesis).withEpochs();
    Files.writeString(template.config.committee(), CommitteeJson.write(committee.committee()));
    thaw = ThawOrder.sign(template.payer, committee.context(), List.of(order(1, 0), order(2, 0)));
  }

  @AfterEach
  void stopAll() {
    running.values().forEach(Authority::stop);
  }

  private TransferOrder order(long amount, long number) {
    return committee.order(template.payer, PAYEE, amount, number);
  }

  private Authority start(int member) throws Exception {
    Path folder = Files.createDirectories(temporary.resolve("member-" + member));
    Path key = folder.resolve("authority.key");
    Files.writeString(key, KeyDocument.write(committee.memberKey(member)));
    AuthorityFixture.permit(key, "rw-------");
    AuthorityConfig config =
        new AuthorityConfig(
            "authority-" + (member + 1),
            template.config.committee(),
            template.config.genesis(),
            key,
            folder.resolve("data"),
            Mesh.on("127.0.0.1", ports[member]),
            template.config.http(),
            template.config.journal(),
            template.config.limits(),
            template.config.verifier());
    Authority authority =
        Authority.start(config, null, false, () -> System.currentTimeMillis() * 1_000);
    running.put(member, authority);
    return authority;
  }

  private Certificate certificate(Order order, int... voters) {
    return Certificate.of(
        committee.committee(),
        order,
        IntStream.of(voters).mapToObj(each -> committee.vote(each, order.digest())).toList(),
        0);
  }

  /** The first member executes a thaw with the last member's vote, its transfers, and one more. */
  private void thawAtFirstMember() throws Exception {
    try (TestClient client = TestClient.tcp(start(0))) {
      for (Certificate certificate :
          List.of(
              certificate(thaw, 1, 2, LAST),
              certificate(order(1, 0), 0, 1, 2),
              certificate(order(4, 2), 0, 1, 2),
              certificate(order(2, 0), 0, 1, 2))) {
        client.ask(ConfirmationResponse.class, new ConfirmationRequest(1, certificate));
      }
      awaitPayments(client, 3);
    }
  }

  private Set<Order> awaitPayments(TestClient client, int count) throws InterruptedException {
    Set<Order> received = new HashSet<>();
    long before = 0;
    while (received.size() < count) {
      HistoryResponse page =
          client.ask(
              HistoryResponse.class,
              new HistoryRequest(1, PAYEE, HistoryRoles.RECEIVED, before, 9));
      page.payments().forEach(each -> received.add(each.certificate().order()));
      before = page.nextBeforePosition();
      Await.park();
    }
    return received;
  }

  @Test
  void catchesUpThroughThawWithThePayeesHistory() throws Exception {
    try (TestClient client = TestClient.tcp(start(LAST))) {
      client.ask(TransferResponse.class, new ThawRequest(1, 1, thaw));
    }
    assertTrue(Objects.requireNonNull(running.remove(LAST)).stop());
    thawAtFirstMember();

    Authority last = start(LAST);
    try (TestClient client = TestClient.tcp(last)) {
      assertEquals(Set.of(order(1, 0), order(2, 0), order(4, 2)), awaitPayments(client, 3));
      AccountInfo payee =
          client.ask(AccountInfoResponse.class, new AccountInfoRequest(1, PAYEE)).info();
      assertEquals(BigInteger.valueOf(7), payee.balances().getFirst().balance());
      SyncResponse sent = client.ask(SyncResponse.class, new SyncRequest(1, thaw.payer(), 0, 9));
      assertEquals(
          List.of(thaw, order(4, 2)),
          sent.certificates().stream().map(Certificate::order).toList());
    }
    assertEquals(AuthorityState.VOTING, last.state());
  }

  @Test
  void stopsVotingWhenItsVoteForAThawIsMissing() throws Exception {
    thawAtFirstMember();
    Authority last = start(LAST);
    Await.until(() -> last.state() != AuthorityState.VOTING);
    assertEquals(AuthorityState.RECOVERING, last.state());
  }
}
