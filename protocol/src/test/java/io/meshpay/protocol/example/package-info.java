/** Test fixtures that are also the worked examples in docs/spec/examples.md. */
@NullMarked
package io.meshpay.protocol.example;

import org.jspecify.annotations.NullMarked;
