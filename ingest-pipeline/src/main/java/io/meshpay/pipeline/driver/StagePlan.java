package io.meshpay.pipeline.driver;

import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Describes what a pipeline driver runs: the groups of stages and the size of the queue. Each stage
 * processes the batches that the previous stage has finished.
 *
 * @param groups the groups of stages, in processing order; the stages of a group process a batch
 *     back to back. The first group verifies signatures, and the last sends the responses
 * @param fsyncGroup the index of the group that follows the journal stage, and fsyncs its changes
 * @param slots creates the queue's slots
 * @param slotCount the number of slots, a power of two
 * @param batchSlotsMax the maximum batch size
 * @param idleWork does one small step of idle work for the first group; returns false if there is
 *     none
 * @param onFailure receives an exception thrown by a stage; no stage runs afterwards
 */
public record StagePlan(
    List<List<BatchHandler>> groups,
    int fsyncGroup,
    Supplier<Slot> slots,
    int slotCount,
    int batchSlotsMax,
    BooleanSupplier idleWork,
    Consumer<Throwable> onFailure) {}
