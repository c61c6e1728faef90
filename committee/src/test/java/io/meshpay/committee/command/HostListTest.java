package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostListTest {
  private static HostList parse(String hosts) {
    return HostList.parse(List.of(hosts.split(",", -1)), 7400);
  }

  /** Formats each authority as its endpoint, bind address and HTTP address. */
  private static List<String> places(String hosts) {
    return parse(hosts).places().stream()
        .map(place ->
            "%s %s %s:%d"
                .formatted(place.endpoint(), place.host(), place.httpHost(), place.httpPort()))
        .toList();
  }

  @Test
  void parsesNamesAndAddressesWithOptionalPort() {
    assertEquals(
        List.of(
            "10.0.0.1:7400 10.0.0.1 127.0.0.1:7401",
            "10.0.0.2:7500 10.0.0.2 127.0.0.1:7501",
            "[fd00::3]:7400 fd00::3 127.0.0.1:7401",
            "[fe80::4%mesh0]:7600 fe80::4%mesh0 127.0.0.1:7601",
            "till.mesh:7400 0.0.0.0 127.0.0.1:7401",
            "bar.mesh:7700 0.0.0.0 127.0.0.1:7701",
            "b4:7400 0.0.0.0 127.0.0.1:7401"),
        places(
            "10.0.0.1,10.0.0.2:7500,[fd00::3], [fe80::4%mesh0]:7600,till.mesh,bar.mesh:7700,b4"));
    assertEquals(List.of(), parse("a,b,c,d").warnings());
  }

  @Test
  void assignsDistinctPortsOnSharedHost() {
    assertEquals(
        List.of(
            "a:7410 0.0.0.0 127.0.0.1:7411",
            "A.:7420 0.0.0.0 127.0.0.1:7421",
            "a:7400 0.0.0.0 127.0.0.1:7402",
            "a:7401 0.0.0.0 127.0.0.1:7403"),
        places("a,A.,a:7400,a:7401"));
    assertEquals(
        List.of("[fd00::1]:7400", "[fd00:0:0::1]:7410"),
        parse("[fd00::1],[fd00:0:0::1]").places().stream()
            .map(place -> place.endpoint().toString())
            .toList());
  }

  @Test
  void warnsWhenAllHostsAreLoopback() {
    HostList four = parse("127.0.0.1,127.0.0.2,[::1],localhost");
    assertEquals(
        List.of("127.0.0.1:7401", "127.0.0.2:7401", "::1:7401", "localhost:7411"),
        four.places().stream().map(place -> place.httpHost() + ":" + place.httpPort()).toList());
    assertEquals(1, four.warnings().size());
    assertTrue(four.warnings().getFirst().startsWith("no other machine can reach"));
  }

  @ParameterizedTest
  @CsvSource({
    "1, with 1 authority nobody can pay as soon as one is down",
    "2, with 2 authorities nobody can pay as soon as one is down",
    "3, with 3 authorities nobody can pay as soon as one is down",
    "5, '5 authorities tolerate only 1 faulty, the same as 4: use 4 or 7'",
    "6, '6 authorities tolerate only 1 faulty, the same as 4: use 4 or 7'",
    "9, '9 authorities tolerate only 2 faulty, the same as 7: use 7 or 10'"
  })
  void warnsWhenSizeAddsNoFaultTolerance(int count, String doubt) {
    String hosts = "a,b,c,d,e,f,g,h,i".substring(0, 2 * count - 1);
    assertEquals(1, parse(hosts).warnings().size());
    assertTrue(
        parse(hosts).warnings().getFirst().startsWith(doubt), parse(hosts).warnings()::getFirst);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a,b,c,a:7400,a:7400 | two authorities cannot both listen on a:7400",
        "[fd00::1]:7400,[fd00:0::1]:7400 | two authorities cannot both listen on"
            + " [fd00:0::1]:7400",
        "a,b,,c | --hosts has an empty entry",
        "a,b,c, | --hosts has an empty entry",
        "a,127.0.0.1,b,c | 127.0.0.1 is a loopback address",
        "a,b,c,LocalHost:7000 | LocalHost is a loopback address",
        "fd00::1,b | an IPv6 address must be in brackets: [fd00::1]",
        "::1 | an IPv6 address must be in brackets: [::1]",
        "[10.0.0.1] | brackets are only for IPv6 addresses",
        "[fe80::1] | fe80::1 is a link-local address",
        "[fd00::1::2] | fd00::1::2 is not a valid IP address",
        "10.0.0 | 10.0.0 is not a valid IP address",
        "10.0.0.256 | 10.0.0.256 is not a valid IP address",
        "0.0.0.0 | 0.0.0.0 is not a unicast address",
        "[::] | :: is not a unicast address",
        "224.0.0.1 | 224.0.0.1 is not a unicast address",
        "a:0 | port is outside the range 1..65535: 0",
        "a:65536 | port is outside the range 1..65535: 65536",
        "a:65535 | a:65535 has no port above it for HTTP",
        "a:b | \"a:b\" is not a valid HOST or HOST:PORT",
        "http://a:7400 | \"http://a:7400\" is not a valid HOST or HOST:PORT",
        "a b | invalid host: \"a b\""
      })
  void rejectsInvalidOrUnreachableHosts(String hosts, String message) {
    var refusal = assertThrows(IllegalArgumentException.class, () -> parse(hosts));
    assertTrue(String.valueOf(refusal.getMessage()).startsWith(message), refusal::getMessage);
  }
}
