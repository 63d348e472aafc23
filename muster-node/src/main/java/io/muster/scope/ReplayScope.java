package io.muster.scope;

import java.time.Instant;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The time and the random values that {@code Replayable} returns on a thread that applies a log entry.
 *
 * <p>All replicas must draw the same number of values. Code that runs on only some of them must therefore not advance
 * the sequence. Examples are a static initializer, and a constructor that the codec calls to inspect a class.
 */
public abstract class ReplayScope {
    /** The draws of a sequence for which the stack is examined. The bound keeps a shuffle of a large list fast. */
    private static final int EXAMINED_MAX = 1_000;

    private static final ThreadLocal<@Nullable ReplayScope> CURRENT = new ThreadLocal<>();

    private @Nullable RandomGenerator sequence;
    private int sequences;
    private int examined;

    /** Returns the log time. */
    public abstract Instant time();

    /** Creates the sequence with a number, which is independent of the other sequences of this scope. */
    protected abstract RandomGenerator newSequence(int number);

    /** Returns whether a version of Muster without {@code Replayable} may apply, or have applied, this entry. */
    protected abstract boolean isSharedWithOlder();

    /**
     * Returns whether the calling thread applies an entry whose result must be encoded as on nodes below
     * format 2.
     */
    public static boolean needsOldEncoding() {
        ReplayScope scope = CURRENT.get();
        return scope != null && scope.isSharedWithOlder();
    }

    /**
     * Returns whether the calling thread applies an entry in which encoding must fail for the values that nodes below
     * format 6 refuse. Such a failure can be the result of a write.
     */
    public static boolean needsOldLimits() {
        ReplayScope scope = CURRENT.get();
        return scope != null && scope.hasOldLimits();
    }

    /** Returns the answer of {@link #needsOldLimits} in this scope. */
    protected boolean hasOldLimits() {
        return false;
    }

    /**
     * Returns whether the calling thread applies an entry in which saving a state must fail for the JSON values that
     * nodes below format 7 refuse. Such a failure is the result of a write with rollback.
     */
    public static boolean needsShallowJson() {
        ReplayScope scope = CURRENT.get();
        return scope != null && scope.hasShallowJson();
    }

    /** Returns the answer of {@link #needsShallowJson} in this scope. */
    protected boolean hasShallowJson() {
        return false;
    }

    /** Returns whether this entry may start work. If not, a version of Muster that cannot do so may apply it too. */
    public boolean allowsWork() {
        return false;
    }

    /**
     * Returns whether no event of this entry may be dropped. If not, a version of Muster that drops some may apply it.
     */
    public boolean keepsEvents() {
        return false;
    }

    /** Returns the scope of the calling thread, or null. */
    public static @Nullable ReplayScope current() {
        return CURRENT.get();
    }

    /** Sets the scope of the calling thread. Returns the previous one, which the caller must set again afterwards. */
    public static @Nullable ReplayScope swap(@Nullable ReplayScope scope) {
        ReplayScope outer = CURRENT.get();
        CURRENT.set(scope);
        return outer;
    }

    /** Runs code that not all replicas run, so that it draws nothing from the thread's scope. */
    public static <T> T outside(Supplier<T> code) {
        ReplayScope outer = swap(null);
        try {
            return code.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Begins the next sequence of the thread's scope, so that later values do not depend on the draws so far. */
    public static void nextSequence() {
        ReplayScope scope = CURRENT.get();
        if (scope != null) {
            scope.sequence = null;
            scope.sequences++;
            scope.examined = 0;
        }
    }

    /** Returns the generator for one draw, or null if the thread is initializing a class. */
    public final @Nullable RandomGenerator generator() {
        if (examined < EXAMINED_MAX) {
            if (initializesClass()) {
                return null;
            }
            examined++;
        }
        if (sequence == null) {
            sequence = newSequence(sequences);
        }
        return sequence;
    }

    private static boolean initializesClass() {
        // The walk ends at the applier, because a static initializer may run a whole simulation.
        return StackWalker.getInstance()
                .walk(frames -> frames.takeWhile(
                                frame -> !frame.getClassName().equals("io.muster.apply.ReplicatedState"))
                        .anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }
}
