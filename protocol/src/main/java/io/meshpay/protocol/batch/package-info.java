/**
 * The messages that request, confirm and answer many transfers at once; see docs/spec/batches.md.
 */
@Internal
@NullMarked
package io.meshpay.protocol.batch;

import io.meshpay.protocol.Internal;
import org.jspecify.annotations.NullMarked;
