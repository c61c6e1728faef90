package io.meshpay.client.net;

import io.meshpay.mesh.wifi.Radios;
import org.jspecify.annotations.Nullable;

/**
 * Whether a client saves airtime: it then speaks UDP, and gives a payment to the nearest authority
 * alone, which passes it on to the others. That takes half the messages, and more time where the
 * network is quick, as authorities work one after the other.
 */
public enum Thrift {
  /** Where its interface is a radio. */
  AUTO,
  ON,
  OFF;

  /** What {@code --thrift} says of itself. */
  public static final String HELP =
      "Save airtime: speak UDP, and let authorities pass a payment on to each other."
          + " By default on a radio.";

  boolean isOn(@Nullable String interfaceName) {
    return this == ON || (this == AUTO && Radios.isRadio(interfaceName));
  }
}
