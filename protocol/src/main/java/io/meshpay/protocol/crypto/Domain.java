package io.meshpay.protocol.crypto;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Signature domains, for domain separation. Every signed message starts with its domain's 16-byte
 * tag (ASCII, zero-padded), so a signature from one domain is never valid in another.
 */
public enum Domain {
  TRANSFER_ORDER("MeshPay transfer"),
  WITHDRAWAL_ORDER("MeshPay withdraw"),
  DEPOSIT_ORDER("MeshPay deposit"),
  VOTE_ROOT("MeshPay vote"),
  ACKNOWLEDGEMENT_ROOT("MeshPay ack"),
  ACCOUNT_INFO_ROOT("MeshPay account"),
  JOURNAL_TREE_HEAD("MeshPay treehead"),
  SETTLEMENT_RECEIPT("MeshPay settle"),
  VOID_REQUEST("MeshPay void"),
  ANNOUNCEMENT("MeshPay announce"),
  HEARTBEAT("MeshPay beat"),
  SESSION_KEY("MeshPay session"),
  STALL_NAME("MeshPay stall"),
  THAW_ORDER("MeshPay thaw"),
  CHANGE_APPROVAL("MeshPay approve"),
  CHANGE_KEY("MeshPay next key"),
  CHANGE_COMMAND("MeshPay command"),
  CHANGE_REPORT("MeshPay report"),
  CHANGE_ACCEPT("MeshPay accept"),
  COMMITTEE_SEAL("MeshPay seal"),
  READ_GRANT("MeshPay read key"),
  READ_PROOF("MeshPay read"),
  PRICE_LIST("MeshPay prices");

  /** Length of a tag in bytes. */
  public static final int TAG_BYTES = 16;

  private final String tag;

  Domain(String tag) {
    this.tag = tag;
  }

  /**
   * Returns whether messages in this domain are signed for the genesis committee in every epoch.
   * These are the messages of payers and gateways, whose keys and signatures outlive a committee.
   */
  public boolean outlivesEpochs() {
    return switch (this) {
      case TRANSFER_ORDER,
          WITHDRAWAL_ORDER,
          DEPOSIT_ORDER,
          THAW_ORDER,
          VOID_REQUEST,
          SETTLEMENT_RECEIPT,
          READ_GRANT,
          READ_PROOF,
          STALL_NAME,
          PRICE_LIST ->
          true;
      case VOTE_ROOT,
          ACKNOWLEDGEMENT_ROOT,
          ACCOUNT_INFO_ROOT,
          JOURNAL_TREE_HEAD,
          ANNOUNCEMENT,
          HEARTBEAT,
          SESSION_KEY,
          CHANGE_APPROVAL,
          CHANGE_KEY,
          CHANGE_COMMAND,
          CHANGE_REPORT,
          CHANGE_ACCEPT,
          COMMITTEE_SEAL ->
          false;
    };
  }

  /** Returns the tag as it is signed, padded to {@link #TAG_BYTES} bytes. */
  public byte[] tag() {
    return Arrays.copyOf(tag.getBytes(StandardCharsets.US_ASCII), TAG_BYTES);
  }
}
