/** The example programs for the client library that docs/build/java.md shows. */
@NullMarked
package io.meshpay.client.example;

import org.jspecify.annotations.NullMarked;
