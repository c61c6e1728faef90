/** The bundle of one machine: a ZIP file with its manifest, settings and keys. */
@NullMarked
package io.meshpay.site.setup.bundle;

import org.jspecify.annotations.NullMarked;
