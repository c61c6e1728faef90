/** The bundle of one machine: a ZIP file with its manifest, settings and keys. */
@NullMarked
package io.meshpay.tools.site.bundle;

import org.jspecify.annotations.NullMarked;
