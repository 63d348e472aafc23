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
 * <p>At most {@value #WINDOW} numbers lie between that one and the newest. If a hung call exhausts the window, the node
 * opens a new session and the old one expires. Thread-safe.
 */
public final class NodeSession {
    /** Less than the replicas keep of a session, so that nothing open is ever forgotten there. */
    public static final int WINDOW = 1 << 15;

    private static final int BLOCK = 1 << 9;

    /**
     * Answers to the newest numbers stay on the replicas although they have arrived, so that a caller who sends an id
     * again right after its answer gets the same one.
     */
    public static final int KEPT = 64;

    /** How far the replicas know this session. */
    public enum State {
        /** Nobody was told. */
        NEW,
        /** A call that opens it is on its way. */
        OPENING,
        /** All replicas know it, or will when they have applied this far. */
        OPEN,
        /** It expired, and is gone for good. */
        GONE
    }

    public final long id;
    /** Changed by the loop only. */
    public volatile State state = State.NEW;

    private final AtomicLong next = new AtomicLong(1);
    private final AtomicLong floor = new AtomicLong(1);
    // in each place the newest number that has it: itself once it is resolved, negative once it is claimed; only newer
    // numbers take its place, so that a late second resolution cannot count for another number
    private final AtomicReferenceArray<@Nullable AtomicLongArray> places =
            new AtomicReferenceArray<>(WINDOW / BLOCK); // made when they are used: a node may have many idle groups

    NodeSession(long id) {
        this.id = id;
    }

    /**
     * Takes the next number.
     *
     * @return the number, 0 if the window is used up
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

    /** The answer to a number has arrived, or nobody will ever ask for it again. */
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
        AtomicLongArray block = places.get(at);
        if (block != null) {
            return block;
        }
        AtomicLongArray fresh = new AtomicLongArray(BLOCK);
        AtomicLongArray other = places.compareAndExchange(at, null, fresh);
        return other == null ? fresh : other;
    }

    /**
     * Takes a number for its first use: until then nobody can have sent a command under it.
     *
     * @return false if it was used before, or is not one of those that were drawn and are open
     */
    public boolean claim(long number) {
        AtomicLongArray block = block(number);
        int place = (int) (number % BLOCK);
        long seen = block.get(place);
        return open(number) && number > Math.abs(seen) && block.compareAndSet(place, seen, -number);
    }

    /** Moves the floor up to the lowest number that is not resolved, or one of the newest. */
    public void advance() {
        long at = floor.get();
        while (at < next.get() - KEPT && block(at).get((int) (at % BLOCK)) == at) {
            floor.compareAndSet(at, at + 1);
            at = floor.get();
        }
    }

    /** Answers to all numbers below have arrived. */
    public long ackBelow() {
        return floor.get();
    }

    /** Whether a number is one of those that replicas still keep for this node. */
    boolean open(long number) {
        return number >= floor.get() && number < next.get();
    }
}
