/** Writes exports and reports as CSV for programs, and as XLSX for spreadsheets. */
@NullMarked
package io.meshpay.command.export;

import org.jspecify.annotations.NullMarked;
