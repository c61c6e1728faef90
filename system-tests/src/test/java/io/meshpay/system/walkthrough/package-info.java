/** Tests that follow the getting-started guide as a new user would. */
@NullMarked
package io.meshpay.system.walkthrough;

import org.jspecify.annotations.NullMarked;
