/**
 * {@code meshpay lab}: runs MeshPay on the Linux IEEE 802.11s stack with simulated radios, without
 * Wi-Fi hardware.
 */
@NullMarked
package io.meshpay.load.lab;

import org.jspecify.annotations.NullMarked;
