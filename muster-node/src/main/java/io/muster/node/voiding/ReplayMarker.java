package io.muster.node.voiding;

import io.muster.codes.NodeCodes;
import io.muster.log.LogDevice;
import io.muster.node.state.ApplyGate;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.EntryId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file that names the write which a group is replaying. A JVM that exits on an {@link OutOfMemoryError} throws
 * nothing, so only this file tells the next process which write it must not run again.
 *
 * <p>A process can also be killed during a harmless write. A write is therefore blamed only if two processes have died
 * in it. The file holds the index and term of the running write, and those of the write in which an earlier process
 * died. It is never synced, because it need not survive a crash of the machine. Confined to the applier.
 */
final class ReplayMarker implements ApplyGate.Marker {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int BYTES = 4 * Long.BYTES;

    private final LogDevice files;
    private final String name;
    private EntryId suspect = EntryId.ZERO;
    private EntryId blamed = EntryId.ZERO;
    private LogDevice.@Nullable File open;
    private boolean broken;

    ReplayMarker(LogDevice files, int group) {
        this.files = files;
        this.name = "replay-" + group;
        try {
            read();
        } catch (RuntimeException e) {
            giveUp(e);
        }
        // Clears the running write. Otherwise, if this process ends before its replay, the same crash would count
        // twice.
        store(EntryId.ZERO);
        close();
    }

    /** Returns whether the options of this JVM make it exit, or run a command, when its heap is full. */
    static boolean isNeeded() {
        try {
            return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .anyMatch(option -> option.matches("(?s)-XX:(\\+Exit|\\+Crash|)OnOutOfMemoryError.*"));
        } catch (LinkageError | RuntimeException e) {
            // A runtime without the module java.management cannot tell.
            return false;
        }
    }

    private void read() {
        if (!files.exists(name)) {
            return;
        }
        try (LogDevice.File file = files.open(name)) {
            if (file.size() >= BYTES) {
                ByteBuffer bytes = ByteBuffer.allocate(BYTES);
                file.read(0, bytes);
                EntryId running = new EntryId(bytes.getLong(0), bytes.getLong(8));
                EntryId earlier = new EntryId(bytes.getLong(16), bytes.getLong(24));
                blamed = running.equals(earlier) ? running : EntryId.ZERO;
                suspect = running.equals(EntryId.ZERO) ? earlier : running;
            }
        }
    }

    @Override
    public boolean begin(EntryId write) {
        if (write.equals(blamed)) {
            // The next process tries the write again, because it may have more heap.
            blamed = EntryId.ZERO;
            return false;
        }
        store(write);
        return true;
    }

    @Override
    public void end() {
        if (open != null) {
            store(EntryId.ZERO);
            close();
        }
    }

    private void store(EntryId running) {
        if (broken) {
            return;
        }
        try {
            if (open == null) {
                open = files.exists(name) ? files.open(name) : files.create(name, 0);
            }
            open.write(
                    0,
                    ByteBuffer.allocate(BYTES)
                            .putLong(running.index())
                            .putLong(running.term())
                            .putLong(suspect.index())
                            .putLong(suspect.term())
                            .flip());
        } catch (RuntimeException e) {
            giveUp(e);
        }
    }

    private void close() {
        LogDevice.File file = open;
        open = null;
        try {
            if (file != null) {
                file.close();
            }
        } catch (RuntimeException e) {
            giveUp(e);
        }
    }

    /** Stops using the marker file. It only helps after a crash, so its failure must not stop the replay. */
    private void giveUp(RuntimeException cause) {
        broken = true;
        LOG.log(Level.WARNING, NodeCodes.LOG_FAILED + " cannot use the file " + name + ": " + cause.getMessage());
    }
}
