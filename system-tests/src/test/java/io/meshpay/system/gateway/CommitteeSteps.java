package io.meshpay.system.gateway;

import static io.meshpay.cli.CommandRun.runJson;

import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.system.cluster.CommitteeFixture;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;

/** Acts on a running committee in ways that a wallet does not. */
final class CommitteeSteps {
  private CommitteeSteps() {}

  /** Sends one request to one authority, and returns its response. */
  static Message ask(Committee committee, int member, Message request) {
    Endpoint endpoint = committee.members().get(member).endpoint();
    ByteBuffer frame = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);
    int length = MessageCodec.encode(request, new UnsafeBuffer(frame.array()), Integer.BYTES);
    try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(frame.putInt(length).array(), 0, Integer.BYTES + length);
      byte[] header = socket.getInputStream().readNBytes(Integer.BYTES);
      byte[] response =
          socket
              .getInputStream()
              .readNBytes(ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getInt());
      return MessageCodec.decode(new UnsafeBuffer(response), 0, response.length);
    } catch (IOException | MalformedMessageException e) {
      throw new AssertionError(e);
    }
  }

  /** Takes the same members into the next epoch, and returns its committee. */
  static Committee change(CommitteeFixture fixture, Path change) throws Exception {
    runJson(
        0,
        "committee",
        "change",
        "plan",
        "--committee=" + fixture.files().committee(),
        "--dir=" + change);
    for (LocalAuthority member : fixture.members()) {
      runJson(
          0,
          "committee",
          "change",
          "approve",
          "--plan=" + change.resolve("plan.json"),
          "--config=" + member.config(),
          "--yes");
    }
    runJson(0, "committee", "change", "apply", "--dir=" + change, "--yes");
    return CommitteeFile.read(change.resolve("committee.json"));
  }
}
