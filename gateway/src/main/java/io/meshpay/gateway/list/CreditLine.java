package io.meshpay.gateway.list;

/**
 * One credit requested by an imported list or bank statement.
 *
 * @param location its position in the file, such as {@code line 4}
 * @param id identifies the credit within the list
 * @param name the recipient's name; may be empty if there is an address
 * @param person identifies the wallet to create if there is no address; differs for two people of
 *     the same name
 * @param address the recipient's address; empty if a wallet is to be created
 * @param token the token's symbol
 * @param amount in the token's smallest unit
 */
public record CreditLine(
    String location,
    String id,
    String name,
    String person,
    String address,
    String token,
    long amount) {
  /** Returns a copy of this line with the given address. */
  public CreditLine withAddress(String recipient) {
    return new CreditLine(location, id, name, person, recipient, token, amount);
  }

  /** Returns a copy of this line with another id, or for another wallet. */
  public CreditLine withIdentity(String newId, String newPerson) {
    return new CreditLine(location, newId, name, newPerson, address, token, amount);
  }
}
