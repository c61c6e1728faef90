/** Assembles the part of a site that runs in a web node, which has no key of a stall or card. */
@NullMarked
package io.meshpay.site.web;

import org.jspecify.annotations.NullMarked;
