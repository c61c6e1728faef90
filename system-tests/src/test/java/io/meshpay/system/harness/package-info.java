/** Creates and runs the sites of the system tests. Start with {@link TestSite}. */
@NullMarked
package io.meshpay.system.harness;

import org.jspecify.annotations.NullMarked;
