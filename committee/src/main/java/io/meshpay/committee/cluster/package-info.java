/** The {@code meshpay cluster} commands, which operate one authority on several machines. */
@NullMarked
package io.meshpay.committee.cluster;

import org.jspecify.annotations.NullMarked;
