package io.muster.node.state;

import io.muster.apply.entry.Envelope;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.spi.CommandHandler;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long a group's commands occupy its applier. Only the applier records, and any thread may read.
 *
 * <p>The batch hook and the wait for the lock do not count. They take the same time for a batch of any size, so a cost
 * that included them would shrink the batches, and thereby rise further.
 */
public final class ApplyCost {
    /** The mean covers about the latest commands within these two bounds. */
    private static final double MEAN_NANOS = 200e6;

    private static final double MEAN_COMMANDS = 1024;

    /** Reads and answers wait for the end of a batch. */
    private static final long BATCH_NANOS = 100_000_000;

    private static final long SAMPLE_NANOS = 10_000_000;
    private static final int NAMES_MAX = 256;

    private final CommandHandler handler;
    private final LongSupplier clock;
    private final Map<String, Long> nanosByWrite = new TreeMap<>();
    private double nanos;
    private double commands;
    private long batchBegan;
    private long batchCommands;
    private long batchEntries;
    private long entryBegan;
    private long unsampled;
    private boolean sampling;
    private volatile boolean profiled;
    private volatile long mean;
    private volatile long entryMean;
    private volatile @Nullable String costliest;

    ApplyCost(CommandHandler handler, LongSupplier clock) {
        this.handler = handler;
        this.clock = clock;
    }

    void beginBatch() {
        batchBegan = clock.getAsLong();
        entryBegan = batchBegan;
        batchCommands = 0;
        batchEntries = 0;
        if (sampling != profiled) {
            sampling = !sampling;
            nanosByWrite.clear();
        }
    }

    /** Counts an entry. A group without bulk writes need not look into it. */
    void onApplied(Entry entry, boolean mayBeBulk) {
        if (entry.kind() == EntryKind.COMMAND) {
            batchEntries++;
            batchCommands += mayBeBulk ? Envelope.commandCount(entry.payload()) : 1;
            if (sampling) {
                sample(entry);
            }
        }
    }

    /** Charges each period to the write that ends it, because naming every write would cost too much. */
    private void sample(Entry entry) {
        long now = clock.getAsLong();
        unsampled += now - entryBegan;
        entryBegan = now;
        if (unsampled >= SAMPLE_NANOS) {
            if (nanosByWrite.size() >= NAMES_MAX) {
                nanosByWrite.clear();
            }
            nanosByWrite.merge(nameOf(entry), unsampled, Long::sum);
            unsampled = 0;
            costliest = Collections.max(nanosByWrite.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
        }
    }

    private String nameOf(Entry entry) {
        try {
            List<byte[]> all = Envelope.commands(entry.payload().toArray());
            return String.valueOf(handler.describe(all.getFirst()));
        } catch (RuntimeException e) {
            // A measurement must not stop the group.
            return "a command without a name";
        }
    }

    void endBatch() {
        if (batchCommands > 0) {
            nanos += (double) (clock.getAsLong() - batchBegan);
            commands += (double) batchCommands;
            mean = (long) (nanos / commands);
            entryMean = mean * batchCommands / batchEntries;
            double excess = Math.max(1, Math.max(nanos / MEAN_NANOS, commands / MEAN_COMMANDS));
            nanos /= excess;
            commands /= excess;
        }
    }

    /** Returns how many entries the next batch may have. */
    int batchLimit() {
        return Math.clamp(BATCH_NANOS / Math.max(1, mean), 1, Integer.MAX_VALUE);
    }

    /** Returns the recent mean for one command. */
    public long nanos() {
        return mean;
    }

    /** Returns the same for one entry, which may be a bulk write. */
    long entryNanos() {
        return entryMean;
    }

    /** Begins or ends the search for the write that takes most of the time. */
    public void profile(boolean on) {
        profiled = on;
    }

    /** Returns the write that has taken most time in the latest search, or null. */
    public @Nullable String costliest() {
        return costliest;
    }
}
