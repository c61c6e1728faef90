/** The print pack of a site: poster, stickers, login cards and instructions. */
@NullMarked
package io.meshpay.site.setup.print;

import org.jspecify.annotations.NullMarked;
