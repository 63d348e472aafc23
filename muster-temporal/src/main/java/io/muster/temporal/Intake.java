package io.muster.temporal;

import io.temporal.worker.tuning.ActivitySlotInfo;
import io.temporal.worker.tuning.SlotMarkUsedContext;
import io.temporal.worker.tuning.SlotPermit;
import io.temporal.worker.tuning.SlotReleaseContext;
import io.temporal.worker.tuning.SlotReserveContext;
import io.temporal.worker.tuning.SlotSupplier;
import io.temporal.worker.tuning.SlotSupplierFuture;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the attempts that this node takes from Temporal, so that the others remain for other nodes. An attempt that
 * waits for a service does not count, because it may wait for one of those others. This class is thread-safe.
 */
final class Intake implements SlotSupplier<ActivitySlotInfo> {
    /** Each open poll holds a permit, and a few attempts stand ready for the next free activity permit. */
    private static final int SPARE = 16;

    private final ArrayDeque<CompletableFuture<SlotPermit>> polls = new ArrayDeque<>();
    private long free;

    Intake(long activitySlots) {
        free = activitySlots + SPARE;
    }

    @Override
    public synchronized SlotSupplierFuture reserveSlot(SlotReserveContext<ActivitySlotInfo> context) {
        CompletableFuture<SlotPermit> permit = new CompletableFuture<>();
        tryReserveSlot(context).ifPresentOrElse(permit::complete, () -> polls.add(permit));
        return SlotSupplierFuture.fromCompletableFuture(permit, () -> permit.cancel(false));
    }

    @Override
    public synchronized Optional<SlotPermit> tryReserveSlot(SlotReserveContext<ActivitySlotInfo> context) {
        if (free <= 0) {
            return Optional.empty();
        }
        free--;
        return Optional.of(new SlotPermit());
    }

    @Override
    public void markSlotUsed(SlotMarkUsedContext<ActivitySlotInfo> context) {
        // A permit counts from its reservation.
    }

    @Override
    public void releaseSlot(SlotReleaseContext<ActivitySlotInfo> context) {
        release();
    }

    /** Reports that an attempt begins or ends to wait for a service. */
    void blocked(boolean begins) {
        if (begins) {
            release();
            return;
        }
        synchronized (this) {
            free--;
        }
    }

    private void release() {
        CompletableFuture<SlotPermit> next;
        do {
            synchronized (this) {
                next = free < 0 ? null : polls.poll();
                if (next == null) {
                    free++;
                    return;
                }
            }
        } while (!next.complete(new SlotPermit()));
    }
}
