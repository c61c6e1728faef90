package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code bench} validates all options before it starts anything. */
@Tag("system")
final class BenchCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --target authority --clients 2               | --clients belongs to --target committee
          --target authority --udp                     | --udp belongs to --target committee
          --connections 2                              | --connections belongs to --target authority
          --hot 1:0.5                                  | --hot belongs to --target authority
          --seed 2                                     | --seed belongs to --target authority
          --committee file                             | --committee needs --wallets
          --wallets folder                             | --wallets needs --committee
          --committee file --wallets folder --leaves 2 | --leaves applies only to a temporary committee
          --committee file --wallets folder --churn 2  | --churn applies only to a temporary committee
          --target authority --web                     | --web belongs to --target committee
          --web http://127.0.0.1:1                     | --web takes a URL only with --committee
          --committee file --wallets folder --web      | invalid --web: expected the address
          --web --udp                                  | --web cannot be used with --udp
          --clients 0                                  | --clients must be 1 to 5000
          --clients 5001                               | --clients must be 1 to 5000
          --payment-timeout 0                          | --payment-timeout must be at least 1
          --threads 0                                  | --threads must be 1 to 64
          --accounts 1                                 | --accounts must be 2 to
          --accounts 100001                            | --accounts must be at most 100,000
          --authorities 101                            | --authorities must be 1 to 100
          --token EUR                                  | has only the token USD
          --rate 5 --burst 1:1,2:2                     | --rate and --burst are mutually exclusive
          --threshold p99                              | invalid --threshold p99
          --threshold p99<1s --no-thresholds           | are mutually exclusive
          --threshold p99<1s recovery                  | --threshold must follow recovery
          --no-thresholds recovery | --no-thresholds must follow recovery
          recovery --threshold ready<1s                | invalid --threshold ready<1s
          change --threshold pause<1%                  | expected a duration
          restarts --config file --threshold rate>1    | this command measures ready
          --generator 1/2 --rendezvous 127.0.0.1:1     | need --generator, --rendezvous and --committee
          --committee f --generator 3/2 --rendezvous 127.0.0.1:1 | invalid --generator
          --committee f --generator 1/2 --rendezvous 127.0.0.1:1 --slo p99=1s | cannot run a ramp
          --target authority --generator 1/2           | --generator belongs to --target committee
          --remote 127.0.0.1:1                         | --remote belongs to --target authority
          --target authority --remote 127.0.0.1        | invalid endpoint
          --target authority --remote 127.0.0.1:1 --leaves 2 | give --leaves to bench serve
          --target authority --remote 127.0.0.1:1 --shards 2 | --shards cannot be used with --remote
          serve --listen 127.0.0.1:65535               | the port must be below 65535
          --rate 5 --in-flight 3                       | --in-flight is for a closed loop
          --metrics-port 65536                         | --metrics-port must be 0 to 65535
          --metrics-port 0 --metrics-host a.invalid    | --metrics-host: cannot resolve a.invalid
          scaling --machines 0                         | --machines must be 1 to
          scaling --machines 1,2 --replicas 3          | three replicas need at least three
          scaling --replicas 2                         | --replicas must be 1 or 3
          scaling --cpu-quota 0.01                     | --cpu-quota must be at least 0.1
          scaling --cpu-quota 5000                     | leave the generator too little
          scaling --chart /nowhere/chart.svg           | --chart: no such directory
          --hlog /nowhere/log                          | --hlog: no such directory
          """)
  void rejectsInvalidOptionByName(String words, String message) {
    CommandRun run = CommandRun.of(("bench " + words).split(" "));
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains(message), run.err());
    assertFalse(run.err().contains("Exception"), run.err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"authority", "committee"})
  void refusesNonEmptyDataDirectory(String target, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("diary"), "mine");
    CommandRun run =
        CommandRun.of("bench", "--target", target, "--accounts", "2", "--data", folder.toString());
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains("file already exists: " + folder), run.err());
    try (Stream<Path> content = Files.list(folder)) {
      assertEquals(List.of(file), content.toList());
    }
  }

  @Test
  void helpGroupsOptionsByTopic() {
    String help = CommandRun.of("bench", "--help").out();
    String last = help.substring(help.indexOf("Other options:"), help.indexOf("Commands:"));
    Set<String> others =
        Pattern.compile("--[a-z-]+")
            .matcher(last)
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
    assertEquals(Set.of("--debug", "--help", "--version"), others);
  }

  @Test
  void reportsMetricsPortInUseBeforeStarting() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(taken.getLocalPort());
      CommandRun run = CommandRun.of("bench", "--metrics-port", port);
      assertEquals(2, run.exitCode(), run.err());
      assertTrue(
          run.err().contains("--metrics-port: cannot listen on 127.0.0.1:" + port), run.err());
      assertFalse(run.err().contains("Exception"), run.err());
    }
  }
}
