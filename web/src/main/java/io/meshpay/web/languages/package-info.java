/** The language files, which translate the wallet page and printed cards. */
@NullMarked
package io.meshpay.web.languages;

import org.jspecify.annotations.NullMarked;
