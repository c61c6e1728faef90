/**
 * The gateway, which bridges MeshPay and external money: it turns cash and bank transfers into
 * credits on the mesh, settles withdrawals, and records both in a ledger database.
 */
@NullMarked
package io.meshpay.gateway;

import org.jspecify.annotations.NullMarked;
