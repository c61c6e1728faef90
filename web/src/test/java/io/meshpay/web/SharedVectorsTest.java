package io.meshpay.web;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.request.RefundId;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the vectors that {@code browser/client/test/protocol/vectors.test.ts} checks in
 * TypeScript.
 */
class SharedVectorsTest {
  private static final HexFormat HEX = HexFormat.of();

  private final JsonNode file;
  private final Committee committee;

  SharedVectorsTest() throws IOException {
    Path root = Path.of(System.getProperty("meshpay.root"));
    file =
        new JsonMapper()
            .readTree(root.resolve("protocol/src/test/resources/client-vectors.json").toFile());
    committee = CommitteeJson.parse(file.required("committee").toString());
  }

  @Test
  void signatures() {
    SignatureVerifier verifier = SignatureVerifiers.best();
    check(
        "signature",
        input -> {
          String[] parts = input.split(" ", -1);
          SignatureBatch batch = new SignatureBatch(1);
          int entry =
              batch.add(
                  PublicKey.fromHex(parts[0]),
                  Signature.fromHex(parts[2]),
                  new byte[0],
                  HEX.parseHex(parts[1]));
          verifier.verify(batch);
          return batch.isValid(entry) ? "valid" : "invalid";
        });
  }

  @Test
  void keys() {
    check(
        "key",
        input -> AccountKeys.isAcceptable(HEX.parseHex(input)) ? "acceptable" : "unacceptable");
  }

  @Test
  void addresses() {
    check(
        "address",
        input -> {
          PublicKey key = Address.parse(input);
          return HEX.formatHex(key.toBytes()) + " " + Address.format(key);
        });
  }

  @Test
  void amounts() {
    check(
        "amount",
        input -> {
          String[] parts = input.split(" ", 2);
          Token token = Objects.requireNonNull(committee.tokenBySymbol(parts[0]));
          long amount = token.parseAmount(parts[1]);
          return amount + " " + token.format(amount);
        });
  }

  @Test
  void paymentRequests() {
    check("request", input -> PaymentRequest.parse(input, committee).text());
  }

  @Test
  void refundIds() {
    check(
        "refundId",
        input -> {
          String[] parts = input.split(" ", 2);
          return RefundId.of(certificate(parts[1]).order(), Integer.parseInt(parts[0])).toString();
        });
  }

  @Test
  void certificates() {
    CertificateCheck verifier = new CertificateCheck(committee, SignatureVerifiers.best());
    check(
        "certificate",
        input ->
            verifier.check(certificate(input)) instanceof Verdict.Refused refused
                ? refused.code().name()
                : "valid");
  }

  @Test
  void messages() {
    check(
        "message",
        input -> {
          byte[] bytes = HEX.parseHex(input);
          assertArrayEquals(
              bytes, MessageCodec.encode(MessageCodec.decode(Buffers.of(bytes), 0, bytes.length)));
          return "valid";
        });
  }

  private static Certificate certificate(String hex) throws MalformedMessageException {
    byte[] bytes = HEX.parseHex(hex);
    return Certificate.decode(Buffers.of(bytes), 0, bytes.length);
  }

  private void check(String kind, Evaluation evaluation) {
    JsonNode vectors = file.required("vectors").required(kind);
    assertFalse(vectors.isEmpty());
    for (JsonNode vector : vectors) {
      String result;
      try {
        result = evaluation.of(vector.required("input").asString());
      } catch (IllegalArgumentException
          | InvalidAddressException
          | MalformedMessageException rejected) {
        result = "invalid";
      }
      assertEquals(vector.required("expected").asString(), result, vector::toString);
    }
  }

  private interface Evaluation {
    String of(String input) throws MalformedMessageException;
  }
}
