package io.muster.node.state;

import io.muster.codes.NodeCodes;
import io.muster.log.LogDevice;
import io.muster.node.telemetry.NodeLogger;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file with the {@link WriteOutcome} of a group's latest entries, against which another build checks its replay.
 * The outcome of an entry is the int64 in slot {@code index % SLOTS}.
 *
 * <p>A batch is written before its callers get their results, so its outcomes survive the process. The file is never
 * synced, and no failure stops the node: a missing outcome only leaves a write unchecked. Thread-safe, except that only
 * the applier calls the methods that are not public.
 */
public final class OutcomeFile {
    /** The number of entries after which a slot is used again. */
    public static final int SLOTS = 1 << 20;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int FILL_BYTES = 1 << 16;

    private final LogDevice files;
    private final String name;
    private final ByteBuffer batch = ByteBuffer.allocate(StateReplay.BATCH_ENTRIES * Long.BYTES);
    private long next;
    private LogDevice.@Nullable File open;
    private long size;
    private boolean stopping;
    private boolean warned;

    public OutcomeFile(LogDevice files, int group) {
        this.files = files;
        this.name = "outcomes-" + group;
    }

    /** Adds an outcome to the running batch. */
    void add(long index, long outcome) {
        if (index != next) {
            discard();
        }
        batch.putLong(outcome);
        next = index + 1;
    }

    /** Forgets a batch that has taken no effect. */
    void discard() {
        batch.clear();
    }

    /** Writes the batch. */
    synchronized void flush() {
        int bytes = batch.position();
        try {
            for (int done = 0, part; done < bytes; done += part) {
                long index = next - (bytes - done) / Long.BYTES;
                part = Math.min(bytes - done, bytesToEnd(index));
                write(offset(index), batch.slice(done, part));
            }
        } catch (UncheckedIOException e) {
            warn(e);
            release();
        }
        batch.clear();
        if (stopping) {
            release();
        }
    }

    private static int offset(long index) {
        return Math.floorMod(index, SLOTS) * Long.BYTES;
    }

    private static int bytesToEnd(long index) {
        return SLOTS * Long.BYTES - offset(index);
    }

    private void write(long position, ByteBuffer bytes) {
        if (open == null) {
            open = files.exists(name) ? files.open(name) : files.create(name, 0);
            size = open.size();
        }
        while (size < position) {
            int zeros = (int) Math.min(FILL_BYTES, position - size);
            open.write(size, ByteBuffer.allocate(zeros));
            size += zeros;
        }
        size = Math.max(size, position + bytes.remaining());
        open.write(position, bytes);
    }

    /** Returns the slots of at most {@link #SLOTS} consecutive entries, whatever they hold. */
    public synchronized byte[] read(long first, int count) {
        byte[] slots = new byte[count * Long.BYTES];
        int part = Math.min(slots.length, bytesToEnd(first));
        try {
            if (files.exists(name)) {
                try (LogDevice.File file = files.open(name)) {
                    file.read(offset(first), ByteBuffer.wrap(slots, 0, part));
                    file.read(0, ByteBuffer.wrap(slots, part, slots.length - part));
                }
            }
        } catch (UncheckedIOException e) {
            warn(e);
        }
        return slots;
    }

    /** Closes the file. Each later batch opens and closes it. */
    public synchronized void close() {
        stopping = true;
        release();
    }

    private void release() {
        LogDevice.File file = open;
        open = null;
        try {
            if (file != null) {
                file.close();
            }
        } catch (UncheckedIOException e) {
            warn(e);
        }
    }

    private void warn(UncheckedIOException cause) {
        if (!warned) {
            warned = true;
            LOG.log(
                    Level.WARNING,
                    NodeCodes.LOG_FAILED + " cannot use the file " + name
                            + ", so a replay after a crash may leave writes unchecked. Check the disk: "
                            + cause.getMessage());
        }
    }
}
