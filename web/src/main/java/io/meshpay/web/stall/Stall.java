package io.meshpay.web.stall;

import io.meshpay.command.Output;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * A stall's name, bound to its account by a gateway's signature.
 *
 * @param gateway the signer's index among the committee's gateways
 */
record Stall(PublicKey account, String name, int gateway, Signature signature) {
  static final int NAME_BYTES_MAX = 64;

  /** Control, invisible and unpaired characters would let two names look the same. */
  private static final Pattern HIDDEN = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

  /**
   * Signs a name.
   *
   * @throws IllegalArgumentException if the name is invalid or the key is not an active gateway's
   */
  static Stall sign(Committee committee, Signer key, PublicKey account, String text) {
    String name = Normalizer.normalize(text.strip(), Normalizer.Form.NFC);
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    if (utf8.length == 0 || utf8.length > NAME_BYTES_MAX || HIDDEN.matcher(name).find()) {
      throw new IllegalArgumentException(
          "invalid --name: expected 1 to "
              + NAME_BYTES_MAX
              + " bytes of UTF-8 without control or invisible characters");
    }
    int gateway =
        committee.gateways().stream().map(GatewayMember::key).toList().indexOf(key.publicKey());
    if (gateway < 0) {
      throw new IllegalArgumentException(
          "invalid --wallet: it is not the wallet of one of the committee's gateways; use gateway.wallet");
    }
    if (committee.isRetired(gateway)) {
      throw new IllegalArgumentException(
          "invalid --wallet: its gateway has been revoked, so phones would not trust the name; use the wallet of an active gateway");
    }
    byte[] body =
        ByteBuffer.allocate(PublicKey.BYTES + utf8.length).put(account.toBytes()).put(utf8).array();
    return new Stall(
        account,
        name,
        gateway,
        key.sign(committee.signingContext().message(Domain.STALL_NAME, body)));
  }

  String address() {
    return Address.format(account);
  }

  ObjectNode toJson() {
    return Output.object()
        .put("address", address())
        .put("name", name)
        .put("gateway", gateway)
        .put("signature", signature.toHex());
  }
}
