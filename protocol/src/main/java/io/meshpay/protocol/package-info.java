/**
 * The MeshPay protocol shared by all nodes and clients: orders, votes, certificates, committees,
 * messages and their binary encodings. The specification is {@code docs/spec/README.md}.
 */
@NullMarked
package io.meshpay.protocol;

import org.jspecify.annotations.NullMarked;
