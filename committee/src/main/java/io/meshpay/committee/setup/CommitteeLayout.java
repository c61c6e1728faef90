package io.meshpay.committee.setup;

import io.meshpay.mesh.security.MeshKeyFile;
import java.nio.file.Path;

/**
 * The paths of the files in a committee's directory. Scripts rely on these names.
 *
 * @param root the committee's directory
 */
public record CommitteeLayout(Path root) {
  public static final String AUTHORITY_CONFIG = "authority.toml";
  public static final String AUTHORITY_KEY = "authority.key";
  public static final String AUTHORITY_DATA = "data";
  public static final String GATEWAY_WALLET = "gateway.wallet";
  public static final String GATEWAY_LEDGER = "gateway.books";
  public static final String GATEWAY_CONFIG = "gateway.toml";
  static final String GATEWAY_API_TOKEN = "token";

  private static final int WALLET_DIGITS_MIN = 4;

  /** Returns the public committee file, which every participant needs. */
  public Path committee() {
    return root.resolve("committee.json");
  }

  /** Returns the shared key needed to send or read messages on the committee's mesh. */
  public Path meshKey() {
    return MeshKeyFile.beside(committee());
  }

  /** Returns the file of opening balances. */
  public Path genesis() {
    return root.resolve("genesis.json");
  }

  /** Returns the directory of an authority, counted from 1. */
  public Path authority(int number) {
    return root.resolve(authorityName(number));
  }

  public Path authorityConfig(int number) {
    return authority(number).resolve(AUTHORITY_CONFIG);
  }

  public Path authorityKey(int number) {
    return authority(number).resolve(AUTHORITY_KEY);
  }

  public Path authorityData(int number) {
    return authority(number).resolve(AUTHORITY_DATA);
  }

  /** Returns the directory of a gateway, counted from 1. */
  public Path gateway(int number) {
    return root.resolve(gatewayName(number));
  }

  /** Returns the gateway's wallet, which issues money. */
  public Path gatewayWallet(int number) {
    return gateway(number).resolve(GATEWAY_WALLET);
  }

  /** Returns the default path of the gateway's ledger database. */
  public Path gatewayLedger(int number) {
    return gateway(number).resolve(GATEWAY_LEDGER);
  }

  public Path gatewayConfig(int number) {
    return gateway(number).resolve(GATEWAY_CONFIG);
  }

  /** Returns the file with the API token that authorises credits over HTTP. */
  public Path gatewayApiToken(int number) {
    return gateway(number).resolve(GATEWAY_API_TOKEN);
  }

  /** Returns the directory of a web node, counted from 1. */
  public Path web(int number) {
    return root.resolve(webName(number));
  }

  public Path webConfig(int number) {
    return web(number).resolve("web.toml");
  }

  public Path wallets() {
    return root.resolve("wallets");
  }

  /**
   * Returns the path of a wallet, counted from 1. Names are zero-padded for {@code count} wallets,
   * so that they sort numerically.
   */
  public Path wallet(int number, int count) {
    int digits = Math.max(WALLET_DIGITS_MIN, Integer.toString(count).length());
    return wallets().resolve(("%0" + digits + "d.wallet").formatted(number));
  }

  public static String authorityName(int number) {
    return "authority-" + number;
  }

  public static String webName(int number) {
    return "web-" + number;
  }

  public static String gatewayName(int number) {
    return "gateway-" + number;
  }
}
