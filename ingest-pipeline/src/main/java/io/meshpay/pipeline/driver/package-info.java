/**
 * Drivers that run the pipeline stages: on several threads over a Disruptor ring, or step by step
 * on one thread.
 */
@NullMarked
package io.meshpay.pipeline.driver;

import org.jspecify.annotations.NullMarked;
