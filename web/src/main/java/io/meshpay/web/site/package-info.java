/** The interface through which the {@code site} module plugs into a web node. */
@NullMarked
package io.meshpay.web.site;

import org.jspecify.annotations.NullMarked;
