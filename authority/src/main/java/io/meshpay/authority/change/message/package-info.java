/**
 * The payloads of CHANGE_REQUEST ({@link io.meshpay.authority.change.message.Query}) and
 * CHANGE_RESPONSE ({@link io.meshpay.authority.change.message.Answer}), and the coordinator's
 * commands.
 */
@NullMarked
package io.meshpay.authority.change.message;

import org.jspecify.annotations.NullMarked;
