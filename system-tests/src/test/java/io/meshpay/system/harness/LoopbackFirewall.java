package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.committee.setup.AuthorityPorts;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Cuts off one machine of a site that runs on loopback, silently, as a pulled cable does. The
 * processes of a machine share a group id, by which nftables recognizes their packets ({@code meta
 * skgid} in nft(8)). It needs root.
 */
public final class LoopbackFirewall implements AutoCloseable {
  /** Debian reserves this range, and gives it to no user (Debian Policy, section 9.2.2). */
  private static final int FIRST_GROUP_ID = 65_100;

  private final String table = "ip meshpay-test-" + ProcessHandle.current().pid();

  /** Wraps a command line to run on a machine. The command keeps the ID of the started process. */
  public static List<String> command(int machine, List<String> words) {
    return Stream.concat(
            Stream.of("setpriv", "--keep-groups", "--regid=" + (FIRST_GROUP_ID + machine)),
            words.stream())
        .toList();
  }

  /**
   * Drops what a machine sends, and what is sent to its ports.
   *
   * @param sparedPorts ports that go on serving the machine's own users
   */
  public LoopbackFirewall(int machine, int firstPort, int... sparedPorts) {
    nft(
        """
        table %s {
          chain output {
            type filter hook output priority 0;
            oif != lo accept
            tcp sport { %s } accept
            tcp dport { %<s } accept
            meta skgid %d drop
            meta l4proto { tcp, udp } th dport %d-%d drop
          }
        }
        """
            .formatted(
                table,
                IntStream.of(sparedPorts)
                        .mapToObj(port -> port + ", ")
                        .collect(Collectors.joining())
                    + 0,
                FIRST_GROUP_ID + machine,
                firstPort,
                firstPort + AuthorityPorts.STRIDE - 1));
  }

  /**
   * Breaks only the path from one machine to the ports of another.
   *
   * @param verdict {@code drop} or {@code reject}
   */
  public LoopbackFirewall(int machine, int otherFirstPort, String verdict) {
    nft(
        """
        table %s {
          chain output {
            type filter hook output priority 0;
            oif lo meta skgid %d meta l4proto { tcp, udp } th dport %d-%d jump broken
          }
          chain broken {
            meta l4proto tcp %s
            %s
          }
        }
        """
            .formatted(
                table,
                FIRST_GROUP_ID + machine,
                otherFirstPort,
                otherFirstPort + AuthorityPorts.STRIDE - 1,
                verdict.equals("reject") ? "reject with tcp reset" : verdict,
                verdict));
  }

  private static void nft(String script) {
    assertEquals(
        0,
        assertDoesNotThrow(() -> new ProcessBuilder("nft", script).inheritIO().start().waitFor()));
  }

  @Override
  public void close() {
    nft("delete table " + table);
  }
}
