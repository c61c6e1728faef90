/** {@code meshpay shell}: the commands of a wallet and of the mesh, without typing files again. */
@NullMarked
package io.meshpay.cli.shell;

import org.jspecify.annotations.NullMarked;
