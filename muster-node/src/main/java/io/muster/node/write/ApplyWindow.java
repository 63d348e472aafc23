package io.muster.node.write;

import io.muster.duty.ConfinedTo;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Bounds the commands that a leader has proposed but not applied, by the time that they will take.
 *
 * <p>The measured cost says nothing about a burst of other writes, such as an import. So the window also grows only in
 * steps, each after the commands of the last step have been applied and measured.
 */
@ConfinedTo("loop")
final class ApplyWindow {
    static final long WORK_NANOS = 200_000_000;

    private static final int FIRST_STEP = 32;
    private static final int GROWTH = 4;
    private static final long MEMORY_NANOS = 1_000_000_000;

    /** A bulk write, with the number of its commands beyond the first. */
    private record Bulk(long index, int more) {}

    private final LongSupplier proposedIndex;
    private final LongSupplier costNanos;
    private final ArrayDeque<Bulk> bulks = new ArrayDeque<>();
    private long moreOpen;
    private long applied;
    private long usedAt;

    // The most commands that were recently open together, and the step that will prove a new number.
    private long proven;
    private long provenAt;
    private long stepIndex;
    private long stepCommands;

    ApplyWindow(LongSupplier proposedIndex, LongSupplier costNanos) {
        this.proposedIndex = proposedIndex;
        this.costNanos = costNanos;
    }

    void onProposed(int commands) {
        if (commands > 1) {
            bulks.add(new Bulk(proposedIndex.getAsLong(), commands - 1));
            moreOpen += commands - 1;
        }
    }

    void update(long appliedIndex, long now) {
        applied = appliedIndex;
        // The indexes are estimates, and a refused proposal never reaches its own.
        long passed = applied >= proposedIndex.getAsLong() ? Long.MAX_VALUE : applied;
        while (!bulks.isEmpty() && bulks.getFirst().index <= passed) {
            moreOpen -= bulks.removeFirst().more;
        }
        if (stepCommands > 0 && stepIndex <= passed) {
            if (stepCommands >= proven || now - provenAt > MEMORY_NANOS) {
                proven = stepCommands;
                provenAt = now;
            }
            stepCommands = 0;
        }
        if (now - usedAt > MEMORY_NANOS) {
            proven = 0;
        }
    }

    /** Begins a step with the open commands, unless one is under way. */
    void measure(long now) {
        long open = open();
        if (open > 0) {
            usedAt = now;
            if (stepCommands == 0) {
                stepCommands = open;
                stepIndex = proposedIndex.getAsLong();
            }
        }
    }

    long openEntries() {
        return Math.max(0, proposedIndex.getAsLong() - applied);
    }

    private long open() {
        return openEntries() + moreOpen;
    }

    long applied() {
        return applied;
    }

    long openNanos() {
        return open() * costNanos.getAsLong();
    }

    /** The window includes the time to commit, so that the applier has work while the next entries are stored. */
    boolean isFull(long commitNanos) {
        return openNanos() >= WORK_NANOS + commitNanos;
    }

    boolean awaitsStep() {
        return open() >= Math.max(FIRST_STEP, GROWTH * proven);
    }
}
