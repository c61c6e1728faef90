/** The members' reports, the carry rule, and the opening from which the next epoch starts. */
@NullMarked
package io.meshpay.core.change.opening;

import org.jspecify.annotations.NullMarked;
