package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.mesh.transport.TransportProbe;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.testing.TestCommittee;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests startup with available and unavailable ports, transports and files. */
@Tag("slow")
final class StartRefusalTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(Files.createDirectory(temporary.resolve("first")));
  }

  @ParameterizedTest
  @EnumSource(MeshTransport.class)
  void usesAndExportsConfiguredTransport(MeshTransport transport) throws Exception {
    assumeTrue(TransportProbe.ofThisMachine().whyUnavailable(transport) == null);
    Authority authority = AuthorityFixture.start(folder.with(mesh(transport.text(), null)));
    try (HttpProbe http = new HttpProbe(authority.httpPort());
        TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(TestCommittee.key(3).publicKey(), 1, 0)));
      assertEquals(transport.text(), http.json("/status").path("transport").asString());
      String line = "meshpay_transport_info{transport=\"" + transport.text() + "\"} 1";
      assertTrue(http.get("/metrics").body().lines().anyMatch(line::equals));
    }
    assertTrue(authority.stop());
  }

  @Test
  void rejectsUnavailableTransport() throws Exception {
    assertRefused(folder.with(mesh("nio", "lo")), "transport nio is not available", "interface lo");
  }

  @Test
  void rejectsUnknownInterface() throws Exception {
    assertRefused(folder.with(mesh("auto", "nosuch0")), "nosuch0");
  }

  @Test
  void createsNoDataWithoutGenesis() throws Exception {
    Files.delete(folder.config.genesis());
    OperatorException thrown =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(folder.config));
    String message = String.valueOf(thrown.getMessage());
    assertTrue(thrown.isConfiguration(), message);
    assertTrue(message.contains(folder.config.genesis() + " does not exist"), message);
    assertFalse(Files.exists(folder.config.data().resolve("identity.toml")));
  }

  /**
   * The data belongs to this authority, so the advice differs from that for another authority's
   * data.
   */
  @Test
  void committeeMismatchPointsToCommitteeFile() throws Exception {
    assertTrue(folder.start().stop());
    Path file = folder.config.committee();
    String right = Files.readString(file);
    Committee changed = folder.committee(2);
    Files.writeString(file, CommitteeJson.write(changed));
    Map<String, ByteBuffer> before = DirectoryContents.of(folder.path);

    OperatorException thrown = assertThrows(OperatorException.class, folder::start);
    String message = String.valueOf(thrown.getMessage());
    assertTrue(thrown.isConfiguration(), message);
    assertTrue(
        message.contains(
            ("it was written for committee %s, not for %s. The committee file was"
                    + " changed or is corrupt (one wrong digit is enough): restore it")
                .formatted(folder.committee.id().toHex(), changed.id().toHex())),
        message);
    assertFalse(message.contains("Give this authority its own data directory"), message);
    assertEquals(before, DirectoryContents.of(folder.path));

    Files.writeString(file, right);
    assertTrue(folder.start().stop());
  }

  @Test
  void failsWhenMeshPortIsInUse() throws Exception {
    Authority first = folder.start();
    AuthorityFixture second =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("second")));
    assertRefused(
        second.with(Mesh.on("127.0.0.1", first.meshPort())),
        "cannot listen on TCP 127.0.0.1:" + first.meshPort() + ": the port is in use");
    assertTrue(first.stop());
    Authority again = second.start();
    assertEquals(AuthorityState.VOTING, again.state());
    assertTrue(again.stop());
  }

  @Test
  void failsWhenHttpPortIsInUse() throws Exception {
    Authority first = folder.start();
    AuthorityFixture second =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("second")));
    assertRefused(
        second.with(new Http("127.0.0.1", first.httpPort())),
        "cannot listen on HTTP 127.0.0.1:" + first.httpPort() + ": the port is in use");
    assertTrue(first.stop());
  }

  @Test
  void rejectsNonLocalAddress() throws Exception {
    AuthorityConfig config = folder.with(Mesh.on("192.0.2.1", 0));
    Files.writeString(MeshKeyFile.beside(config.committee()), MeshKeys.generate().toText());
    assertRefused(config, "cannot listen on TCP 192.0.2.1:0: ");
  }

  private static Mesh mesh(String transport, @Nullable String networkInterface) {
    Mesh byDefault = Mesh.on("127.0.0.1", 0);
    return new Mesh(
        "127.0.0.1",
        networkInterface,
        0,
        transport,
        byDefault.datagramBytesMax(),
        byDefault.connectionsMax(),
        byDefault.idleSeconds(),
        byDefault.heartbeatMillis(),
        byDefault.isLedgerPublic());
  }

  /**
   * Asserts that the start fails, leaves nothing open and leaves the data new, so that it can be
   * retried with other settings.
   */
  private static void assertRefused(AuthorityConfig config, String... parts) throws Exception {
    OperatorException thrown =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(config));
    String message = String.valueOf(thrown.getMessage());
    assertFalse(thrown.isConfiguration(), message);
    for (String part : parts) {
      assertTrue(message.contains(part), message);
    }
    assertEquals(1, message.lines().count(), message);
    DataIdentity identity = DataIdentity.read(config.data().resolve("identity.toml"));
    try (DataDirectory data = DataDirectory.open(config.data(), identity)) {
      assertTrue(data.isNew());
    }
  }
}
