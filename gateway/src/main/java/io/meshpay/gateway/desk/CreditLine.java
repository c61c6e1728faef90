package io.meshpay.gateway.desk;

/**
 * A credit that a file asks for.
 *
 * @param place where it stands there, such as {@code line 4}
 * @param id what names the credit within the list
 * @param name whose it is; may be empty if there is an address
 * @param person names his wallet if he has no address: two of one name have two
 * @param address as it stands there; empty if a wallet is to be made
 * @param token its symbol
 * @param amount in the token's smallest unit
 */
public record CreditLine(
    String place,
    String id,
    String name,
    String person,
    String address,
    String token,
    long amount) {
  /** The same line for this address. */
  public CreditLine withAddress(String recipient) {
    return new CreditLine(place, id, name, person, recipient, token, amount);
  }
}
