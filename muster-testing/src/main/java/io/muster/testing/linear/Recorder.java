package io.muster.testing.linear;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records calls and their outcomes from any number of threads. Invoke {@link #call} immediately before sending a
 * request, and {@link Call#ok}, {@link Call#failed} or {@link Call#unknown} as soon as the outcome is known:
 *
 * <pre>
 * Recorder.Call call = recorder.call(7, "put", "k1", "v42");
 * try {
 *     store.put("k1", "v42");
 *     call.ok();
 * } catch (MusterException e) {
 *     call.failed(e.outcome() == Outcome.DEFINITE);
 * }
 * </pre>
 *
 * <p>Timestamps increase strictly, even if the clock stands still or goes back. The order of calls and returns is
 * therefore exact, which makes the check as strict as possible.
 */
public final class Recorder {
    /** The maximum number of operations in one recorder. */
    public static final int OPERATIONS_MAX = 5_000_000;

    private final LongSupplier clock;
    /** The recorded calls. Guarded by {@code this}, like all mutable state; no thread blocks while holding the lock. */
    private final List<Call> calls = new ArrayList<>();

    private long last = Long.MIN_VALUE;

    /** Creates a recorder that measures nanoseconds since its creation. */
    public Recorder() {
        this(sinceNow());
    }

    /**
     * Creates a recorder with a custom clock, such as a simulated one. With a clock that always returns 0, timestamps
     * simply count events.
     *
     * @param clock supplies the current time
     */
    public Recorder(LongSupplier clock) {
        this.clock = clock;
    }

    private static LongSupplier sinceNow() {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start;
    }

    /** A client call whose start has been recorded. Its methods record how the call ended. */
    public final class Call {
        private final int process;
        private final Action action;
        private final long called;
        private long returned = Operation.NEVER;
        private Outcome outcome = new Outcome.Unknown();

        private Call(int process, Action action, long called) {
            this.process = process;
            this.action = action;
            this.called = called;
        }

        /** Records that the call succeeded without a result. */
        public void ok() {
            ok(null);
        }

        /**
         * Records that the call succeeded.
         *
         * @param value the result, null if the object was absent
         */
        public void ok(@Nullable String value) {
            end(new Outcome.Ok(value));
        }

        /**
         * Records that this call has failed and will never take effect. This also applies to a read that got no
         * response, because a read changes nothing.
         */
        public void failed() {
            end(new Outcome.Failed());
        }

        /** Records that the outcome is unknown. If a response arrives later, {@link #ok} may still be called. */
        public void unknown() {
            end(new Outcome.Unknown());
        }

        /**
         * Records that this call has failed.
         *
         * @param definite true if the call will never take effect, false if it may have taken effect or may still do so
         */
        public void failed(boolean definite) {
            end(definite ? new Outcome.Failed() : new Outcome.Unknown());
        }

        private void end(Outcome how) {
            synchronized (Recorder.this) {
                boolean open = outcome instanceof Outcome.Unknown;
                if (open) {
                    outcome = how;
                    returned = moment();
                } else if (!outcome.equals(how)) {
                    throw new IllegalStateException("call '" + operation() + "' was completed a second time, as " + how
                            + ": a call has only one outcome");
                }
            }
        }

        private Operation operation() {
            return new Operation(process, action, called, returned, outcome);
        }
    }

    /**
     * Records the start of a call.
     *
     * @param process number of the caller
     * @param verb the operation, as the model names it
     * @param key the target object
     * @param arguments the arguments of the operation
     * @return the call, whose outcome is unknown until it is recorded
     * @throws IllegalStateException if there are more than {@link #OPERATIONS_MAX}
     */
    public Call call(int process, String verb, String key, String... arguments) {
        Action action = Action.of(verb, key, arguments);
        synchronized (this) {
            if (calls.size() >= OPERATIONS_MAX) {
                throw new IllegalStateException("more than " + OPERATIONS_MAX
                        + " operations in one history: check it and continue with a new recorder");
            }
            Call call = new Call(process, action, moment());
            calls.add(call);
            return call;
        }
    }

    private long moment() {
        last = Math.max(clock.getAsLong(), last + 1);
        return last;
    }

    /**
     * Returns the history recorded so far.
     *
     * @return the calls in the order in which they began; calls in flight have an unknown outcome
     */
    public synchronized History history() {
        return new History(calls.stream().map(Call::operation).toList());
    }
}
