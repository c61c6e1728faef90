/** {@code meshpay site check}: tests a whole site from one of its machines. */
@NullMarked
package io.meshpay.site.setup.check;

import org.jspecify.annotations.NullMarked;
