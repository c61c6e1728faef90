/** Sets up one machine of a site under systemd, and backs up and restores the gateway's machine. */
@NullMarked
package io.meshpay.site.setup.install;

import org.jspecify.annotations.NullMarked;
