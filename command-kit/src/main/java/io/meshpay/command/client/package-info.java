/** Options and connections of the commands that read a wallet or call the committee. */
@NullMarked
package io.meshpay.command.client;

import org.jspecify.annotations.NullMarked;
