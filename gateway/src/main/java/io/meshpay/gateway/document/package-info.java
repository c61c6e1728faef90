/** Safe handling of untrusted office files: ZIP archives, XLSX spreadsheets and XML. */
@NullMarked
package io.meshpay.gateway.document;

import org.jspecify.annotations.NullMarked;
