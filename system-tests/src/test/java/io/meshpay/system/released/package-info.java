/**
 * Backward compatibility tests: this build must read the data of released versions and keep their
 * commands, settings and outputs.
 */
@NullMarked
package io.meshpay.system.released;

import org.jspecify.annotations.NullMarked;
