/** What the JSON APIs behind the pages share: logins, limits and error responses. */
@NullMarked
package io.meshpay.site.api;

import org.jspecify.annotations.NullMarked;
