package io.meshpay.web.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.Finding;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.server.TestCertificate;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class WebInitTest {
  private static final String TLS = "--certificate ~/tls.pem --key ~/tls.key";

  @TempDir private static Path inputs;
  @TempDir private Path folder;
  private final StringWriter said = new StringWriter();

  @BeforeAll
  static void writeInputs() throws Exception {
    var _ = TestCertificate.selfSigned(inputs, "tls", TestCertificate.EC, "DNS:pay.example", 90);
    String committee = CommitteeJson.write(TestCommittee.of(1, 1, 1, 1).committee());
    for (String kind : List.of("private", "public", "dangling", "empty")) {
      Files.writeString(Files.createDirectory(inputs.resolve(kind)).resolve("c.json"), committee);
    }
    Files.writeString(inputs.resolve("private/mesh.key"), MeshKeys.generate().toText());
    Files.createSymbolicLink(inputs.resolve("dangling/mesh.key"), Path.of("gone"));
    Files.createFile(inputs.resolve("empty/mesh.key"));
  }

  /** In the options, a tilde stands for the directory of the inputs. */
  private int init(String committee, String url, String options) {
    String line = "--committee ~/%s/c.json --url %s %s".formatted(committee, url, options);
    return new CommandLine(new WebInit())
        .setOut(new PrintWriter(said))
        .setErr(new PrintWriter(said))
        .execute(
            Stream.concat(
                    Stream.of("--dir=" + folder.resolve("web")),
                    Arrays.stream(line.split(" "))
                        .map(word -> word.replace("~", inputs.toString())))
                .toArray(String[]::new));
  }

  private WebConfig config() throws OperatorException {
    return WebConfig.read(folder.resolve("web/web.toml"));
  }

  @Test
  void aNewNodeIsPrivateAndCanBeMoved() throws Exception {
    assertEquals(0, init("private", "https://Pay.example/", TLS), said::toString);
    Path moved = Files.move(folder.resolve("web"), folder.resolve("moved"));
    WebConfig config = WebConfig.read(moved.resolve("web.toml"));
    assertEquals("https://pay.example", config.origin());
    assertEquals(new WebConfig.Listener("0.0.0.0", 443), config.http());
    assertEquals("127.0.0.1", config.status().host());
    assertEquals(WebConfig.Reads.OWNER, config.reads());
    assertNull(config.desk());
    assertEquals(-1, Files.mismatch(inputs.resolve("private/c.json"), config.committee()));
    for (Finding finding : WebCheck.localFindings(config, inputs.resolve("tls.pem"))) {
      assertEquals(Finding.Result.OK, finding.result(), finding::toString);
    }
    assertFalse(FilePermissions.isOpenToOthers(moved.resolve("privkey.pem")));
    assertFalse(FilePermissions.isOpenToOthers(moved.resolve("mesh.key")));

    Files.delete(moved.resolve("mesh.key"));
    assertThrows(OperatorException.class, config::readMeshKeys);
  }

  @Test
  void listensWhereTheOptionsSay() throws Exception {
    String options = TLS + " --status-host 10.0.0.5 --interface mesh0";
    assertEquals(0, init("private", "https://pay.example:8443", options), said::toString);
    assertEquals(8443, config().http().port());
    assertEquals("10.0.0.5", config().status().host());
    assertEquals("mesh0", config().mesh().networkInterface());
  }

  @Test
  void listensOnLoopbackBehindAProxy() throws Exception {
    assertEquals(0, init("public", "https://pay.example", "--behind-proxy --allow-no-mesh-key"));
    assertEquals(new WebConfig.Listener("127.0.0.1", 7600), config().http());
    assertTrue(config().proxies().isLocal());
    assertEquals(WebConfig.Reads.OWNER, config().reads());
    assertNull(config().readMeshKeys());
  }

  @Test
  void keepsAnExistingNode() throws Exception {
    assertEquals(0, init("private", "https://pay.example", TLS));
    WebConfig before = config();
    assertEquals(2, init("private", "https://other.example", "--behind-proxy"));
    assertEquals(before, config());
  }

  @ParameterizedTest
  @CsvSource({
    "private, http://pay.example, --behind-proxy, https://",
    "private, https://pay.example/wallet, --behind-proxy, without a path",
    "private, https://pay.example, --name=Fair, --certificate and --key",
    "private, https://pay.example, --key ~/tls.key, --certificate and --key",
    "private, https://pay.example, --behind-proxy " + TLS + ", either",
    "private, https://other.example, " + TLS + ", other.example",
    "absent, https://pay.example, --behind-proxy, c.json",
    "public, https://pay.example, --behind-proxy, --allow-no-mesh-key",
    "dangling, https://pay.example, --behind-proxy --allow-no-mesh-key, mesh.key",
    "empty, https://pay.example, --behind-proxy --allow-no-mesh-key, mesh.key"
  })
  void refusesWithoutWritingAnything(String committee, String url, String options, String message)
      throws Exception {
    assertEquals(2, init(committee, url, options), said::toString);
    assertTrue(said.toString().contains(message), said::toString);
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(), files.toList());
    }
  }
}
