package io.meshpay.protocol.example;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementCheck;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the vectors under "epochs" in client-vectors.json, which the TypeScript client shares. */
final class EpochVectorsTest {
  private static final HexFormat HEX = HexFormat.of();

  private final SignatureVerifier verifier = SignatureVerifiers.best();
  private final JsonNode epochs;
  private final Committee chain;

  EpochVectorsTest() throws IOException {
    Path root = Path.of(System.getProperty("meshpay.root", ".."));
    epochs =
        new JsonMapper()
            .readTree(root.resolve("protocol/src/test/resources/client-vectors.json").toFile())
            .required("epochs");
    chain = CommitteeJson.parse(epochs.required("chain").toString(), verifier);
  }

  /** Returns the committee of an epoch of the chain, or the genesis committee with unfreezing. */
  private Committee committee(String name) {
    return name.equals("unfreezing")
        ? CommitteeJson.parse(epochs.required(name).toString(), verifier)
        : Objects.requireNonNull(chain.chain().of(Long.parseLong(name)));
  }

  @Test
  void committeeIds() {
    assertEquals(ExampleEpochs.THIRD.id(), chain.id());
    check("id", input -> committee(input[0]).id().toHex());
  }

  @Test
  void links() {
    check(
        "link",
        input -> {
          try {
            CommitteeLink link = CommitteeLink.parse(HEX.parseHex(input[1]));
            return committee(input[0]).chain().extend(link, verifier).current().id().toHex();
          } catch (InvalidLinkException e) {
            return e.reason().name();
          }
        });
  }

  @Test
  void certificates() {
    check(
        "certificate",
        input -> {
          byte[] bytes = HEX.parseHex(input[1]);
          Certificate certificate = Certificate.decode(Buffers.of(bytes), 0, bytes.length);
          CertificateCheck check = new CertificateCheck(committee(input[0]), verifier);
          return describe(check.check(certificate))
              + " "
              + describe(check.checkAnyEpoch(certificate));
        });
  }

  private static String describe(Verdict verdict) {
    return verdict instanceof Verdict.Refused refused ? refused.code().name() : "valid";
  }

  @Test
  void settlements() {
    check(
        "settlement",
        input -> {
          byte[] bytes = HEX.parseHex(input[1]);
          Settlement receipt = (Settlement) MessageCodec.decode(Buffers.of(bytes), 0, bytes.length);
          return new SettlementCheck(committee(input[0]), verifier).isReceipt(receipt)
              ? "valid"
              : "invalid";
        });
  }

  @Test
  void thaws() {
    check(
        "thaw",
        input -> {
          ThawOrder thaw =
              ThawOrder.sign(
                  ExampleKeys.ALICE,
                  chain.signingContext(),
                  Stream.of(input)
                      .map(hex -> TransferOrder.read(Buffers.of(HEX.parseHex(hex)), 0))
                      .toList());
          return thaw.digest().toHex() + " " + HEX.formatHex(thaw.toBytes());
        });
  }

  @Test
  void messages() {
    check(
        "message",
        input -> {
          byte[] bytes = HEX.parseHex(input[0]);
          assertArrayEquals(
              bytes, MessageCodec.encode(MessageCodec.decode(Buffers.of(bytes), 0, bytes.length)));
          return "valid";
        });
  }

  private void check(String kind, Evaluation evaluation) {
    JsonNode vectors = epochs.required("vectors").required(kind);
    assertFalse(vectors.isEmpty());
    for (JsonNode vector : vectors) {
      String result;
      try {
        result = evaluation.of(vector.required("input").asString().split(" ", -1));
      } catch (IllegalArgumentException | MalformedMessageException rejected) {
        result = "invalid";
      }
      assertEquals(
          vector.required("expected").asString(), result, vector.required("name").asString());
    }
  }

  private interface Evaluation {
    String of(String[] input) throws MalformedMessageException;
  }
}
