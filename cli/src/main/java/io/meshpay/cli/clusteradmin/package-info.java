/** The {@code meshpay cluster} commands, which operate one authority on several machines. */
@NullMarked
package io.meshpay.cli.clusteradmin;

import org.jspecify.annotations.NullMarked;
