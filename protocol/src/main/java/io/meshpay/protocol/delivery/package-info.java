/** What clients and servers share for retries and for delivering certificates. */
@NullMarked
package io.meshpay.protocol.delivery;

import org.jspecify.annotations.NullMarked;
