/**
 * The network ports of a change, and requests and downloads that survive loss and Byzantine peers.
 */
@NullMarked
package io.meshpay.core.change.net;

import org.jspecify.annotations.NullMarked;
