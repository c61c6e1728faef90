/** The little-endian encoding, hashing and signing that all documents of a change share. */
@NullMarked
package io.meshpay.core.change.codec;

import org.jspecify.annotations.NullMarked;
