/**
 * The commands {@code wallet} and {@code carry}, and the base classes, errors and options that they
 * share with all other commands. Releases up to 0.0.3 published these classes in this package, so
 * they must stay here. No other package of the client uses them.
 */
@Internal
@NullMarked
package io.meshpay.client.command;

import io.meshpay.protocol.Internal;
import org.jspecify.annotations.NullMarked;
