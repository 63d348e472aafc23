package io.muster.node.call;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication session of this node in one group.
 *
 * <p>Replicas keep a result until it has reached the caller, so each command carries the lowest sequence number that is
 * still unanswered.
 *
 * <p>At most {@value #WINDOW} numbers lie between the lowest unanswered one and the newest. If a hung call exhausts
 * this window, the node opens a new session and the old one expires. Thread-safe.
 */
public final class NodeSession {
    /**
     * The maximum distance between the oldest unanswered sequence number of a session and the newest number. Replicas
     * cache the results of more commands than this for deduplication, so they never discard the result of an unanswered
     * call.
     */
    public static final int WINDOW = 1 << 15;

    private static final int BLOCK = 1 << 9;

    /**
     * The number of a session's most recent command results that the replicas keep even after the callers have received
     * them. An immediate retry with the same command id therefore gets the same result.
     */
    public static final int KEPT = 64;

    /**
     * The life-cycle states of a deduplication session, which must be opened through the log before writes can use it.
     */
    public enum State {
        /**
         * The session, which lets replicas detect this node's retried writes, has not been registered with them yet.
         */
        NEW,
        /** The command that opens this node's deduplication session has been submitted, but has not completed yet. */
        OPENING,
        /** The deduplication session is ready for writes, because the command that opens it has been committed. */
        OPEN,
        /** The session has expired and cannot be reopened. */
        GONE
    }

    public final long id;
    /** The state of the session. Only the event loop changes it. */
    public volatile State state = State.NEW;

    private final AtomicLong next = new AtomicLong(1);
    private final AtomicLong floor = new AtomicLong(1);
    // A ring buffer that records which calls have been answered. The slot for sequence number n holds -n while the call
    // is in flight, and n once the call is answered. An older number never overwrites a newer one, so a late duplicate
    // answer cannot affect a later call in the same slot. The buffer is allocated in blocks on first use, to save
    // memory on a node with many idle groups.
    private final AtomicReferenceArray<@Nullable AtomicLongArray> slots = new AtomicReferenceArray<>(WINDOW / BLOCK);

    NodeSession(long id) {
        this.id = id;
    }

    /**
     * Allocates the sequence number for this session's next write. Returns 0 if the session is full, because {@link
     * #WINDOW} numbers have been allocated but not yet acknowledged.
     */
    long draw() {
        while (true) {
            long number = next.get();
            if (number - floor.get() >= WINDOW) {
                return 0;
            }
            if (next.compareAndSet(number, number + 1)) {
                return number;
            }
        }
    }

    /**
     * Records that the write with the given sequence number has been answered or abandoned, so that the replicas may
     * later discard its cached result.
     */
    public void resolve(long number) {
        AtomicLongArray block = block(number);
        int place = (int) (number % BLOCK);
        long seen = block.get(place);
        while (number >= floor.get() && number > seen && number >= -seen) {
            if (block.compareAndSet(place, seen, number)) {
                return;
            }
            seen = block.get(place);
        }
    }

    private AtomicLongArray block(long number) {
        int at = (int) (number % WINDOW) / BLOCK;
        AtomicLongArray block = slots.get(at);
        if (block != null) {
            return block;
        }
        AtomicLongArray fresh = new AtomicLongArray(BLOCK);
        AtomicLongArray other = slots.compareAndExchange(at, null, fresh);
        return other == null ? fresh : other;
    }

    /**
     * Marks a sequence number as used. If this method returns true, no command has been sent with the number before, so
     * the call is not a retry.
     *
     * @return false if the number was used before or is outside the range of numbers that this session still tracks
     */
    public boolean claim(long number) {
        AtomicLongArray block = block(number);
        int place = (int) (number % BLOCK);
        long seen = block.get(place);
        return open(number) && number > Math.abs(seen) && block.compareAndSet(place, seen, -number);
    }

    /**
     * Advances {@link #ackBelow} past the calls that have been answered, which lets the replicas discard the cached
     * results of those calls. The newest {@link #KEPT} sequence numbers always stay unacknowledged.
     */
    public void advance() {
        long at = floor.get();
        while (at < next.get() - KEPT && block(at).get((int) (at % BLOCK)) == at) {
            floor.compareAndSet(at, at + 1);
            at = floor.get();
        }
    }

    /**
     * Returns the sequence number below which all writes of this session have been answered. Each command carries this
     * number, so that the replicas can discard the cached results of those writes.
     */
    public long ackBelow() {
        return floor.get();
    }

    /**
     * Returns whether this session still tracks the write with the given sequence number. A number is tracked from its
     * allocation until the session allows the replicas to discard the write's cached result.
     */
    boolean open(long number) {
        return number >= floor.get() && number < next.get();
    }
}
