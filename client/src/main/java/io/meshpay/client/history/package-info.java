/** Blocking reads of an account's history that span several queries. Not public API. */
@NullMarked
package io.meshpay.client.history;

import org.jspecify.annotations.NullMarked;
