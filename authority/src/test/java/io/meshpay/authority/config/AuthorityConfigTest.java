package io.meshpay.authority.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Limits;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AuthorityConfigTest {
  private static final Path FOLDER = Path.of("/somewhere/authority-1");
  private static final String SHORTEST =
      """
      name = "authority-1"
      committee = "../committee.json"
      genesis = "../genesis.json"
      key = "authority.key"
      data = "/var/lib/meshpay"
      [mesh]
      host = "192.0.2.1"
      port = 7400
      [http]
      port = 7401
      """;

  @TempDir Path temporary;

  @Test
  void minimalFileGetsDefaultsAndResolvesRelativePaths() throws OperatorException {
    AuthorityConfig config = AuthorityConfig.parse(SHORTEST, FOLDER, "a.toml");
    assertEquals(
        new AuthorityConfig(
            "authority-1",
            Path.of("/somewhere/committee.json"),
            Path.of("/somewhere/genesis.json"),
            Path.of("/somewhere/authority-1/authority.key"),
            Path.of("/var/lib/meshpay"),
            Mesh.on("192.0.2.1", 7400),
            new Http("127.0.0.1", 7401),
            JournalConfig.DEFAULT,
            Limits.DEFAULT),
        config);
  }

  @Test
  void roundTripsThroughToml() throws OperatorException {
    AuthorityConfig config =
        new AuthorityConfig(
            "authority-1",
            Path.of("/somewhere/committee.json"),
            Path.of("/somewhere/genesis.json"),
            Path.of("/somewhere/authority-1/my \"key\" \\ of\tgold.key"),
            FOLDER,
            new Mesh(
                "::1", "mesh0", 1, "io_uring", 600, 7, 8, Mesh.HEARTBEAT_MILLIS_DEFAULT, false),
            new Http("localhost", 2),
            new JournalConfig("none", true, 1 << 20, 1, 1 << 21)
                .with(
                    new SegmentPolicy(
                        "archive", Path.of("/mnt/archive"), 3, List.of("mill", "harbour"))),
            new Limits(3, 64, 4, 32, 5, 600, false, false, 10, true),
            new AuthorityConfig.Verifier("tink", 1 << 20));
    String toml = config.toToml(FOLDER);
    assertEquals(config, AuthorityConfig.parse(toml, FOLDER, "a.toml"));
    assertTrue(toml.contains("committee = \"../committee.json\""), toml);
  }

  /** Happens when a command is given a relative path for a new authority's directory. */
  @Test
  void preservesPathsForRelativeDirectory() throws OperatorException {
    Path folder = Path.of("committee", "authority-1");
    AuthorityConfig config = AuthorityConfig.parse(SHORTEST, folder, "a.toml");
    assertEquals(Path.of("committee", "committee.json"), config.committee());
    String toml = config.toToml(folder);
    assertTrue(toml.contains("committee = \"../committee.json\""), toml);
    assertEquals(config, AuthorityConfig.parse(toml, folder, "a.toml"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/var/lib/meshpay", "/var/lib/meshpay/journal/a", "/var/lib/x/../meshpay/archive"})
  void rejectsArchiveInsideDataDirectory(String archive) {
    assertMessage(
        SHORTEST + "[journal]\nsegments = \"archive\"\narchive = \"" + archive + "\"\n",
        "journal.archive = ",
        "outside the data directory");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncMarkOfAnEarlierReleaseChangesNothing(boolean value) throws OperatorException {
    assertEquals(
        AuthorityConfig.parse(SHORTEST, FOLDER, "a.toml"),
        AuthorityConfig.parse(SHORTEST + "[journal]\nsyncMark = " + value, FOLDER, "a.toml"));
  }

  @Test
  void roundTripsDefaultsWithoutInterface() throws OperatorException {
    AuthorityConfig config = AuthorityConfig.parse(SHORTEST, FOLDER, "a.toml");
    assertEquals(config, AuthorityConfig.parse(config.toToml(FOLDER), FOLDER, "a.toml"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sync = 'none' | journal.sync = \"none\" | unsafe = true",
        "sync = 'interval' | journal.sync = \"interval\" | unsafe = true",
        "sync = 'never' | journal.sync = \"never\" | commit, interval, none",
        "unsafe = 1 | journal.unsafe = 1 | true or false",
        "segmentBytes = 1048577 | journal.segmentBytes = 1048577 | a multiple of 4096",
        "segmentBytes = 4096 | journal.segmentBytes = 4096 | from 1048576",
        "snapshotSeconds = 0 | journal.snapshotSeconds = 0 | from 1 to",
        "snapshotBytes = 1 | journal.snapshotBytes = 1 | from 1048576 to",
        "segments = 'drop' | journal.segments = \"drop\" | keep, archive, delete",
        "segments = 'archive' | journal.segments = \"archive\" | archive = \"DIRECTORY\"",
        "archive = 'x' | journal.archive = \"/somewhere/authority-1/x\" | segments = \"archive\"",
        "segmentsKept = -1 | journal.segmentsKept = -1 | from 0 to 1000000"
      })
  void rejectsInvalidJournalSettings(String line, String what, String why) {
    assertMessage(SHORTEST + "[journal]\n" + line.replace('\'', '"') + "\n", what, why);
  }

  @Test
  void rejectsSameHostAndPortForMeshAndHttp() throws OperatorException {
    String same =
        SHORTEST.replace("[http]\nport = 7401", "[http]\nhost = \"192.0.2.1\"\nport = 7400");
    OperatorException refused =
        assertThrows(OperatorException.class, () -> AuthorityConfig.parse(same, FOLDER, "a.toml"));
    assertEquals(
        "a.toml: http.port = 7400 is wrong: it must be different from mesh.port on the"
            + " same host",
        refused.getMessage());
    assertTrue(refused.isConfiguration());

    String otherHost = SHORTEST.replace("port = 7401", "port = 7400");
    assertEquals(7400, AuthorityConfig.parse(otherHost, FOLDER, "a.toml").http().port());
    String anyFree = same.replace("port = 7400", "port = 0");
    assertEquals(0, AuthorityConfig.parse(anyFree, FOLDER, "a.toml").http().port());
  }

  @Test
  void resolvesPathsAgainstFileDirectory() throws Exception {
    Path file = Files.writeString(temporary.resolve("a.toml"), SHORTEST);
    assertEquals(
        temporary.toAbsolutePath().resolve("authority.key"), AuthorityConfig.read(file).key());
  }

  @Test
  void rejectsUnknownKeyWithSuggestions() {
    assertMessage(SHORTEST.replace("name", "nmae"), "unknown key nmae; did you mean name?");
    assertMessage(
        SHORTEST.replace("host", "hots"), "a.toml: unknown key mesh.hots; did you mean mesh.host?");
    assertMessage(SHORTEST.replace("[mesh]", "[msh]"), "unknown key msh; did you mean mesh?");
    assertMessage(
        SHORTEST + "colour = 7\n",
        "unknown key http.colour; valid keys are certificate, host, key, port, tim");
    assertMessage(
        SHORTEST.replace("[http]", "prot = 7\n[http]"), "unknown key mesh.prot", "mesh.port");
    assertMessage(SHORTEST + "[limit]\n", "unknown key limit", "limits");
    assertMessage("nam = 1\n" + SHORTEST, "unknown key nam;", "did you mean name?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name",
        "committee",
        "genesis",
        "key",
        "data",
        "mesh.host",
        "mesh.port",
        "http.port"
      })
  void reportsMissingKey(String key) {
    String[] parts = key.split("\\.");
    String[] lines = SHORTEST.split("\n");
    StringBuilder without = new StringBuilder();
    String section = "";
    for (String line : lines) {
      if (line.startsWith("[")) {
        section = line.substring(1, line.length() - 1) + ".";
      }
      boolean isIt =
          line.startsWith(parts[parts.length - 1] + " =")
              && section.equals(parts.length == 1 ? "" : parts[0] + ".");
      without.append(isIt ? "" : line + "\n");
    }
    assertMessage(without.toString(), "a.toml: " + key + " is missing: it must be ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mesh | port = 7400 | port = 65536 | mesh.port = 65536 | from 0 to 65535",
        "mesh | port = 7400 | port = -1 | mesh.port = -1 | from 0 to 65535",
        "mesh | port = 7400 | port = 7400.5 | mesh.port = 7400.5 | whole number",
        "mesh | port = 7400 | port = '7400' | mesh.port = \"7400\" | whole number",
        "mesh | port = 7400 | port = 99999999999999999999 | mesh.port = 99999999999999999999 | from"
            + " 0",
        "http | port = 7401 | port = 70000 | http.port = 70000 | from 0 to 65535",
        "http | port = 7401 | port = true | http.port = true | whole number",
        "mesh | host = \"192.0.2.1\" | host = \"a b\" | mesh.host = \"a b\" | address",
        "mesh | host = \"192.0.2.1\" | host = 1 | mesh.host = 1 | address",
        "name | authority-1 | Authority | name = \"Authority\" | a-z, 0-9",
        "key | authority.key | '' | key = \"\" | a path",
        "key | authority.key | \\u0000 | key = \"\\u0000\" | a path"
      })
  void reportsInvalidValueWithItsRange(
      String where, String right, String wrong, String named, String range) {
    assertMessage(SHORTEST.replace(right, wrong), named, "it must be", range);
    assertTrue(named.contains(where));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mesh | interface = \"mesh0/1\" | an interface name",
        "mesh | interface = \"a-name-too-long-0\" | an interface name",
        "mesh | transport = \"iouring\" | auto, io_uring, epoll, nio",
        "mesh | datagramBytesMax = 507 | from 508 to 65507",
        "mesh | datagramBytesMax = 65508 | from 508 to 65507",
        "mesh | connectionsMax = 0 | from 1 to 1000000",
        "limits | accountsMax = 0 | from 1 to 100000000",
        "limits | clockSkewMillis = -1 | from 0 to 86400000",
        "limits | ringSlots = 8 | from 16 to 65536",
        "limits | ringSlots = 100 | a power of two",
        "limits | leavesMax = 1025 | from 1 to 1024",
        "limits | shutdownMillis = 99 | from 100 to 600000"
      })
  void reportsInvalidOptionalSettingWithItsRange(String section, String setting, String range) {
    String toml = SHORTEST.replace("[http]", "[limits]\n[http]");
    assertMessage(
        toml.replace("[" + section + "]", "[" + section + "]\n" + setting),
        "a.toml: " + section + "." + setting + " is wrong",
        range);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "timings = yes | write timings = true",
        "timings = False # not | write timings = false",
        "host = mesh0.local | strings must be quoted: host = \"mesh0.local\"",
        "host = 10.0.0.1 | strings must be quoted: host = \"10.0.0.1\"",
        "host = C:\\data | strings must be quoted: host = 'C:\\data'",
        "host = \"C:\\data\" | a backslash starts an escape sequence",
        "host = \"open | has no closing quote",
        "host = “mesh0” | use straight double quotes",
        "host = \"a\", | nothing may follow the value",
        "port = 10s | write numbers with digits only",
        "port = 7,400 | write numbers with digits only",
        "port = 007 | write numbers with digits only",
        "port = | port has no value",
        "port: 7400 | write the setting as port = VALUE",
        "port\u00A0= 7400 | the line contains a non-standard space",
        "port = 7400\u200B | the line contains a non-standard space",
        "; a remark | a comment begins with #"
      })
  void explainsCommonSyntaxErrors(String line, String advice) {
    assertMessage("x = 1\n" + line + "\ny = 2\n", "a.toml, line 2: not TOML: ", advice);
  }

  @Test
  void explainsQuotingForWrongValueType() {
    assertMessage(SHORTEST.replace("7400", "\"7400\""), "from 0 to 65535, without quotes");
    assertMessage(SHORTEST + "timings = \"true\"\n", "true or false, without quotes");
    assertMessage(SHORTEST.replace("\"192.0.2.1\"", "7"), "host name, in quotes");
  }

  @Test
  void reportsLineOfInvalidToml() {
    assertMessage("name = \"a\"\nkey = = 2\n", "a.toml, line 2: not TOML");
    assertMessage("name = \"a\"\nname = \"b\"\n", "a.toml, line 2: ", "not TOML: Duplicate key");
    assertMessage("mesh = 3\n" + SHORTEST.substring(0, SHORTEST.indexOf("[mesh]")), "mesh = 3");
  }

  @Test
  void reportsUnreadableFile() throws IOException {
    Path absent = temporary.resolve("absent.toml");
    OperatorException noFile =
        assertThrows(OperatorException.class, () -> AuthorityConfig.read(absent));
    assertEquals(absent + ": no such file", noFile.getMessage());

    Path binary = Files.write(temporary.resolve("b.toml"), new byte[] {(byte) 0xC3, 0x28});
    OperatorException noText =
        assertThrows(OperatorException.class, () -> AuthorityConfig.read(binary));
    assertEquals(binary + ": not UTF-8 text; save it as UTF-8", noText.getMessage());
  }

  @Test
  void readsWindowsEncodingsAndLineEndings() throws Exception {
    Path file = temporary.resolve("a.toml");
    String saved = "\uFEFF" + SHORTEST.replace("\n", "\r\n");
    AuthorityConfig expected = AuthorityConfig.parse(SHORTEST, temporary, "a.toml");
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      Files.writeString(file, saved, charset);
      assertEquals(expected, AuthorityConfig.read(file));
    }
  }

  private static void assertMessage(String toml, String... parts) {
    OperatorException thrown =
        assertThrows(
            OperatorException.class, () -> AuthorityConfig.parse(toml, FOLDER, "a.toml"), toml);
    assertTrue(thrown.isConfiguration());
    String message = String.valueOf(thrown.getMessage());
    for (String part : parts) {
      assertTrue(message.contains(part), message);
    }
    assertEquals(1, message.lines().count(), message);
  }
}
