package io.meshpay.gateway.config;

import java.util.Locale;

/** What an API token allows. Each scope includes those before it. */
public enum ApiScope {
  /** The operations of tills, which need a till's login too. */
  TILL,
  /** Issuing money, reading and paying withdrawals, and reading one account's balance. */
  DESK,
  /** The operations of the organiser's console. */
  CONSOLE;

  public boolean includes(ApiScope other) {
    return compareTo(other) >= 0;
  }

  /** Returns the key under {@code [scopes]} in {@code gateway.toml}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
