package io.meshpay.gateway.list;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.value.PublicKey;

/**
 * Validates and normalizes a payee's address from external input, such as a list or bank statement.
 */
public final class PayeeAddress {
  private PayeeAddress() {}

  /**
   * Parses an address.
   *
   * @return the address in canonical form
   * @throws IllegalArgumentException if the address is invalid; the message says why
   */
  public static String parse(String text) {
    try {
      PublicKey account = Address.parse(text);
      if (!AccountKeys.isAcceptable(account)) {
        throw new IllegalArgumentException(
            "its address encodes a public key that is not valid for an account");
      }
      return Address.format(account);
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException("its address is invalid: " + e.getMessage(), e);
    }
  }
}
