/**
 * The gateway's ledger database (SQLite or PostgreSQL): double-entry records of credits,
 * redemptions, withdrawals and bank statement lines, with backup and recovery.
 */
@NullMarked
package io.meshpay.gateway.ledger;

import org.jspecify.annotations.NullMarked;
