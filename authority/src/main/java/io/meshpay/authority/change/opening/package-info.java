/** The members' reports, the carry rule, and the opening from which the next epoch starts. */
@NullMarked
package io.meshpay.authority.change.opening;

import org.jspecify.annotations.NullMarked;
