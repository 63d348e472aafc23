package io.muster.testing.load;

import io.muster.ApplyContext;
import io.muster.raft.InvariantViolation;
import io.muster.testing.checker.ClientOracle;
import io.muster.testing.checker.NodeView;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The key-value state machine of simulations. Each value is the serial number of the write that set it, so it
 * identifies its origin. It reports what it applies to the oracle.
 */
public final class KeyValue implements SimState {
    private static final int COMMAND_BYTES = 13;
    private static final byte SET = 1;
    private static final byte REMOVE = 2;

    private final NodeView node;
    private final ClientOracle oracle;
    private final TreeMap<Integer, Long> values = new TreeMap<>();
    private long history;
    private long position;
    private boolean exhausted;

    private KeyValue(NodeView node, ClientOracle oracle) {
        this.node = node;
        this.oracle = oracle;
    }

    /**
     * Returns a factory for state machines that report each applied write to the checker of client results. {@code
     * oracles} has one checker per Raft group.
     */
    public static SimState.Factory reportingTo(List<ClientOracle> oracles) {
        return (SimNode node, int group) -> new KeyValue(node.view(group), oracles.get(group));
    }

    /**
     * Encodes a command that sets {@code key} to {@code serial} if {@code sets} is true, and otherwise removes the key.
     * {@code padding} zero bytes are appended to enlarge the command.
     */
    static byte[] command(boolean sets, int key, long serial, int padding) {
        ByteBuffer bytes = ByteBuffer.allocate(COMMAND_BYTES + padding);
        bytes.put(sets ? SET : REMOVE).putInt(key).putLong(serial);
        return bytes.array();
    }

    /** Decodes the result of a command, which is the previous value of its key. */
    static long before(byte[] result) {
        if (result.length != Long.BYTES) {
            throw new InvariantViolation(
                    "O5", "a write was answered with " + result.length + " bytes that are not a valid result");
        }
        return ByteBuffer.wrap(result).getLong();
    }

    /** Makes the next command throw {@link OutOfMemoryError} on this replica only. */
    public void exhaust() {
        exhausted = true;
    }

    /** Applies a command and returns the previous value of its key. */
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        if (exhausted) {
            exhausted = false;
            throw new OutOfMemoryError("simulated");
        }
        ByteBuffer in = ByteBuffer.wrap(command);
        boolean sets = in.get() == SET;
        int key = in.getInt();
        long serial = in.getLong();
        Long before = sets ? values.put(key, serial) : values.remove(key);
        long old = before == null ? 0 : before;
        oracle.executed(node, context.index(), serial, sets, old);
        history = (history ^ serial) * 0x9E3779B97F4A7C15L + old;
        position = context.index();
        return ByteBuffer.allocate(Long.BYTES).putLong(old).array();
    }

    @Override
    public long value(int key) {
        return values.getOrDefault(key, 0L);
    }

    @Override
    public long position() {
        return position;
    }

    /** Returns a hash of all applied commands and their results, in order. */
    @Override
    public long digest() {
        return history;
    }

    @Override
    public @Nullable String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(to);
        out.writeLong(history);
        out.writeLong(position);
        out.writeInt(values.size());
        for (Map.Entry<Integer, Long> entry : values.entrySet()) {
            out.writeInt(entry.getKey());
            out.writeLong(entry.getValue());
        }
    }

    @Override
    public void load(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        history = in.readLong();
        position = in.readLong();
        values.clear();
        for (int left = in.readInt(); left > 0; left--) {
            values.put(in.readInt(), in.readLong());
        }
    }
}
