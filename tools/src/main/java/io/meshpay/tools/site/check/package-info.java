/** {@code meshpay site check}: tests a whole site from one of its machines. */
@NullMarked
package io.meshpay.tools.site.check;

import org.jspecify.annotations.NullMarked;
