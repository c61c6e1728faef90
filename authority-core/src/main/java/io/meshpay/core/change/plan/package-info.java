/** The plan of a committee change, the operators' approvals of it, and the resulting mandate. */
@NullMarked
package io.meshpay.core.change.plan;

import org.jspecify.annotations.NullMarked;
