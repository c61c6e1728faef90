package io.meshpay.site.desk;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A web node's directory with a committee and a fake gateway. */
public final class TestNode implements AutoCloseable {
  public static final Committee COMMITTEE =
      TestCommittee.of(1).withGateways(TestCommittee.key(9).publicKey()).committee();
  static final Token USD = COMMITTEE.tokens().getFirst();

  /** What a command printed. */
  public record Run(int exitCode, JsonNode json) {
    public String text(String field) {
      return json.path(field).asString();
    }
  }

  public final Path directory;
  public final FakeGateway gateway;

  public TestNode(Path directory) throws IOException {
    this.directory = directory;
    gateway = new FakeGateway();
    Files.writeString(directory.resolve("committee.json"), CommitteeJson.write(COMMITTEE));
    Files.writeString(tokenFile(), FakeGateway.API_TOKEN + "\n");
    Files.writeString(
        directory.resolve("web.toml"),
        """
        name = "Fair <b>"
        committee = "committee.json"
        [desk]
        gateway = "%s"
        tokenFile = "token"
        """
            .formatted(gateway.origin()));
  }

  public static String address(int number) {
    return Address.format(TestCommittee.key(number).publicKey());
  }

  Path tokenFile() {
    return directory.resolve("token");
  }

  /** Runs a command with {@code --config} and {@code --json}. */
  public Run run(Object command, String... arguments) {
    StringWriter out = new StringWriter();
    Stream<String> common =
        Stream.of("--config", directory.resolve("web.toml").toString(), "--json");
    int exitCode =
        new CommandLine(command)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(new StringWriter()))
            .execute(Stream.concat(Stream.of(arguments), common).toArray(String[]::new));
    return new Run(exitCode, JsonMapper.shared().readTree(out.toString()));
  }

  @Override
  public void close() {
    gateway.close();
  }
}
