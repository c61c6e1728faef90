package io.meshpay.site.accounts.key;

import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Derives everything secret about a site's custodial accounts from the site secret, as HMAC-SHA256
 * (RFC 2104) of a purpose and a name. Changing a purpose or a name loses the money in those
 * accounts.
 */
public final class CustodialKeys {
  /** The name of the account that collects the stalls' fees. */
  public static final String FEES = "fees";

  /** What precedes a stall's id in the name of its account. */
  public static final String STALL_PREFIX = "stall-";

  /** What precedes a card's serial in the name of its account. */
  public static final String CARD_PREFIX = "card-";

  private static final String HEADER = "meshpay-site-secret:1:";
  private static final Pattern FORMAT = Pattern.compile(HEADER + "[0-9a-f]{64}");
  private static final int SECRET_BYTES = 32;
  private static final int CODE_BYTES = 16;
  private static final int FILE_BYTES_MAX = 1_024;
  private static final int PIN_DIGITS = 6;
  private static final int RECENT_KEYS_MAX = 8_192;
  private static final String HMAC = "HmacSHA256";
  private static final HexFormat HEX = HexFormat.of();

  private final SecretKeySpec secret;
  private final Function<byte[], Signer> signers;

  /** Deriving a key pair takes several times as long as signing with it. */
  private final Map<String, Signer> recentKeys = new ConcurrentHashMap<>();

  private CustodialKeys(SecretKeySpec secret, Function<byte[], Signer> signers) {
    this.secret = secret;
    this.signers = signers;
  }

  /**
   * Returns the same keys with the simulator's signatures.
   *
   * @param otherSigners returns the signer for an account's seed
   */
  public CustodialKeys signingWith(Function<byte[], Signer> otherSigners) {
    return new CustodialKeys(secret, otherSigners);
  }

  /** Returns the contents of a new {@code site.secret}. */
  public static String generateSecret() {
    byte[] secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return HEADER + HEX.formatHex(secret) + "\n";
  }

  /**
   * Parses the contents of a {@code site.secret}.
   *
   * @throws IllegalArgumentException if the text is not a site secret
   */
  public static CustodialKeys parse(String text) {
    String line = text.strip();
    if (!FORMAT.matcher(line).matches()) {
      throw new IllegalArgumentException("it is damaged, or was written by a newer version");
    }
    return new CustodialKeys(
        new SecretKeySpec(HEX.parseHex(line.substring(HEADER.length())), HMAC),
        SigningKey::fromSeed);
  }

  /** Like {@link #parse}, for a file. */
  public static CustodialKeys read(Path file) throws IOException {
    return parse(
        Files.size(file) > FILE_BYTES_MAX
            ? ""
            : Files.readString(file, StandardCharsets.ISO_8859_1));
  }

  /** Returns the hash under which a till's login code is stored. */
  public static String loginHash(String code) {
    return HEX.formatHex(Digest.newSha256().digest(code.getBytes(StandardCharsets.UTF_8)));
  }

  /** Identifies the secret without revealing it. */
  public String fingerprint() {
    return HEX.formatHex(derive("fingerprint", ""), 0, CODE_BYTES);
  }

  /** Returns the key that encrypts the ledger's log on the authorities' machines. */
  public byte[] logKey() {
    return derive("ledger log", "");
  }

  /** Returns the private X25519 key that opens the site's backups. */
  public byte[] backupKey() {
    return derive("backup key", "");
  }

  /** Returns the secret of a batch of vouchers, in hex. */
  public String voucherSecret(String batch) {
    return HEX.formatHex(derive("vouchers", batch));
  }

  /** Returns the seed of a wallet file that a list creates. */
  public byte[] walletSeed(String salt) {
    return derive("list wallet", salt);
  }

  /** Returns a pseudonym for the recipient of an aid list, in hex. */
  public String aidRecipient(String identity) {
    return HEX.formatHex(derive("aid recipient", identity), 0, CODE_BYTES);
  }

  public PublicKey stallAccount(String stallId) {
    return key(STALL_PREFIX + stallId).publicKey();
  }

  public PublicKey feeAccount() {
    return key(FEES).publicKey();
  }

  /** Returns a key that can only read a stall's account: its seed and then its grant, in hex. */
  public String readKey(Committee committee, String stallId) {
    String account = STALL_PREFIX + stallId;
    byte[] seed = derive("read key", account);
    byte[] readKey = SigningKey.fromSeed(seed).publicKey().toBytes();
    return HEX.formatHex(seed)
        + key(account).sign(committee.signingContext().message(Domain.READ_GRANT, readKey)).toHex();
  }

  /**
   * Returns the id of the order that pays a request from an account. A card's is secret, because a
   * till chooses the ids of sales, and could otherwise use one up.
   */
  public UUID orderId(String account, String requestId) {
    String salt =
        account.startsWith(CARD_PREFIX) ? HEX.formatHex(derive("order ids", account)) : account;
    return CreditOrderId.of("held\0" + salt + "\0" + requestId);
  }

  public Signer key(String account) {
    if (recentKeys.size() >= RECENT_KEYS_MAX) {
      recentKeys.clear();
    }
    return recentKeys.computeIfAbsent(account, _ -> signers.apply(derive("account", account)));
  }

  /** The login of a till that the console adds. It is derived, so that it need not be stored. */
  public String login(String requestKey) {
    return HEX.formatHex(derive("login", requestKey), 0, CODE_BYTES);
  }

  /** The PIN that belongs to {@link #login}. */
  public String pin(String requestKey) {
    return digits("pin", requestKey, PIN_DIGITS);
  }

  String digits(String purpose, String name, int count) {
    String digits =
        new BigInteger(1, derive(purpose, name)).mod(BigInteger.TEN.pow(count)).toString();
    return "0".repeat(count - digits.length()) + digits;
  }

  /** The hash is keyed, because anyone with the ledger could otherwise try every PIN. */
  public String pinHash(String salt, String pin) {
    return HEX.formatHex(derive("pin hash", salt + pin));
  }

  /**
   * Returns a function from a salt to a hash of these secrets, which reveals nothing without the
   * site secret.
   */
  public UnaryOperator<String> proofHasher(@Nullable String... secrets) {
    return salt ->
        HEX.formatHex(derive("proof hash", salt + SiteJson.write(Arrays.asList(secrets))));
  }

  private byte[] derive(String purpose, String name) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(secret);
      return mac.doFinal(
          ("MeshPay site " + purpose + "\0" + name).getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + HMAC, e);
    }
  }
}
