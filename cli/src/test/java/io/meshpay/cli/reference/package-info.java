/** Tests that generate the manual's reference of commands, settings and limits from the code. */
@NullMarked
package io.meshpay.cli.reference;

import org.jspecify.annotations.NullMarked;
