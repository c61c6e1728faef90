/** The messages with which operators and machines query and command a machine. */
@NullMarked
package io.meshpay.cluster.admin;

import org.jspecify.annotations.NullMarked;
