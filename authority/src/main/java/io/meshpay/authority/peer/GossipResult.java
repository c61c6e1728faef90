package io.meshpay.authority.peer;

/** What has become of something that others passed on. */
public enum GossipResult {
  /** A proof that this authority didn't have. */
  TAKEN,

  /** It has that account's already, of the same number or a later one. */
  KNOWN,

  /** The orders are of two accounts or numbers, or one and the same. */
  NO_CONFLICT,

  /** The payer hasn't signed both. */
  BAD_SIGNATURE,

  /** The account isn't here, or hasn't got to that number: anybody can sign for such ones. */
  UNREACHED,

  /** Of another epoch. */
  WRONG_EPOCH,

  /** There is no room for more accounts. */
  FULL,

  /** There is too much to verify at the moment; it is told again. */
  BUSY,

  /** A certificate, which is for {@link CertificateGossip}. */
  CERTIFICATE
}
