package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.EquivocationFile;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests equivocation detection with four authorities over real sockets, each of which sees only one
 * of two conflicting payments.
 */
@Tag("system")
final class EquivocationTest {
  private static final int AUTHORITIES = 4;

  @TempDir Path temporary;
  private final LogMessageLatch warnings =
      new LogMessageLatch("signed two payments with the same sequence number", AUTHORITIES);
  private AuthorityFixture folder;
  private TestCommittee committee;
  private final List<AuthorityConfig> configs = new ArrayList<>();
  private final List<Authority> authorities = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    folder = new AuthorityFixture(temporary);
    int[] ports = FreePorts.onLoopback(AUTHORITIES).stream().mapToInt(Integer::intValue).toArray();
    committee = TestCommittee.atPorts(ports).openedWith(folder.genesis);
    Files.writeString(folder.config.committee(), CommitteeJson.write(committee.committee()));
    for (int i = 0; i < AUTHORITIES; i++) {
      Path own = Files.createDirectory(temporary.resolve("authority-" + (i + 1)));
      Path key = own.resolve("authority.key");
      Files.writeString(key, KeyDocument.write(committee.memberKey(i)));
      AuthorityFixture.permit(key, "rw-------");
      AuthorityConfig one = folder.config;
      configs.add(
          new AuthorityConfig(
              "authority-" + (i + 1),
              one.committee(),
              one.genesis(),
              key,
              own.resolve("data"),
              AuthorityConfig.Mesh.on("127.0.0.1", ports[i]),
              one.http(),
              one.journal(),
              one.limits(),
              one.verifier()));
      authorities.add(AuthorityFixture.start(configs.getLast()));
    }
  }

  @AfterEach
  void stop() {
    warnings.close();
    authorities.forEach(authority -> assertTrue(authority.stop()));
  }

  private String equivocators(int authority) throws Exception {
    try (HttpProbe http = new HttpProbe(authorities.get(authority).httpPort())) {
      return http.json("/status").path("equivocators").asString();
    }
  }

  @Test
  void allAuthoritiesDetectEquivocationSplitAcrossThem() throws Exception {
    List<TransferOrder> orders =
        List.of(
            committee.order(folder.payer, TestCommittee.key(5).publicKey(), 1, 0),
            committee.order(folder.payer, TestCommittee.key(6).publicKey(), 2, 0));
    for (int i = 0; i < AUTHORITIES; i++) {
      try (TestClient client = TestClient.tcp(authorities.get(i))) {
        client.ask(TransferResponse.class, new TransferRequest(i, 1, orders.get(i % 2)));
      }
    }
    warnings.await();
    for (int i = 0; i < AUTHORITIES; i++) {
      assertEquals("1", equivocators(i));
    }
    try (HttpProbe http = new HttpProbe(authorities.getLast().httpPort())) {
      assertEquals(
          JsonTrees.array().add(Address.format(folder.payer.publicKey())),
          http.json("/status").path("newestEquivocators"));
    }
    assertTrue(authorities.getFirst().stop());
    Equivocation noted = new EquivocationFile(configs.getFirst().data()).read().getFirst();
    assertEquals(Equivocation.Pair.of(orders.get(0), orders.get(1)), noted.orders());
    authorities.set(0, AuthorityFixture.start(configs.getFirst()));
    assertEquals("1", equivocators(0));
  }
}
