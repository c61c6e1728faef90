/**
 * The payloads of CHANGE_REQUEST ({@link io.meshpay.core.change.message.Query}) and CHANGE_RESPONSE
 * ({@link io.meshpay.core.change.message.Answer}), and the coordinator's commands.
 */
@NullMarked
package io.meshpay.core.change.message;

import org.jspecify.annotations.NullMarked;
