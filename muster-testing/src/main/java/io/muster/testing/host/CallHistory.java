package io.muster.testing.host;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls to one group and checks that they are linearizable in log order. Because all replicas compute the
 * same results, three checks suffice: each caller received the result of its own entry, no call observed an entry older
 * than one already returned, and no refused write was applied.
 */
final class CallHistory {
    private final ReplicaComparison comparison;
    private final List<Call> calls = new ArrayList<>();
    private final Map<Object, Long> firstCalled = new HashMap<>();
    private long now;

    /**
     * One client read or write, with its start time, return time and result. The times come from a counter that
     * advances whenever a call starts or returns.
     */
    static final class Call {
        private final String node;
        private final String what;
        private final long called;
        private final byte @Nullable [] command;
        private final @Nullable CommandId id;
        private final @Nullable String key;
        private long returned = Long.MAX_VALUE;
        private long index = -1;
        private byte @Nullable [] result;
        private boolean refused;

        Call(
                String node,
                String what,
                long called,
                byte @Nullable [] command,
                @Nullable CommandId id,
                @Nullable String key) {
            this.node = node;
            this.what = what;
            this.called = called;
            this.command = command;
            this.id = id;
            this.key = key;
        }

        private boolean repeats(Call other) {
            return (id != null && id.equals(other.id)) || (key != null && key.equals(other.key));
        }

        private boolean answered() {
            return index >= 0;
        }

        @Override
        public String toString() {
            return what + " at " + node;
        }
    }

    CallHistory(ReplicaComparison comparison) {
        this.comparison = comparison;
    }

    /**
     * Records the start of a write. A retry with the same command id or idempotency key keeps the start time of the
     * first attempt.
     */
    Call write(String node, String what, byte[] command, WriteOptions options) {
        long called = ++now;
        if (options.idempotencyKey() != null) {
            called = firstCalled.computeIfAbsent(options.idempotencyKey(), _ -> now);
        }
        if (options.commandId() != null) {
            called = Math.min(called, firstCalled.computeIfAbsent(options.commandId(), _ -> now));
        }
        Call call = new Call(node, what, called, command.clone(), options.commandId(), options.idempotencyKey());
        calls.add(call);
        return call;
    }

    /** Records the start of a linearizable read. */
    Call read(String node) {
        Call call = new Call(node, "a read", ++now, null, null, null);
        calls.add(call);
        return call;
    }

    /** Records the outcome of a write. */
    void ended(Call call, @Nullable CommandResult result, @Nullable Throwable failure) {
        if (result != null) {
            call.returned = ++now;
            call.index = result.index();
            call.result = result.bytes();
        } else if (failure instanceof MusterException known && known.outcome() == Outcome.DEFINITE) {
            call.refused = true;
        }
    }

    /**
     * Records that a read has returned. The state that it saw includes the log entries up to the index {@code
     * position}.
     */
    void ended(Call call, long position) {
        call.returned = ++now;
        call.index = position;
    }

    /** Returns a description of a linearizability violation, or null if there is none. */
    @Nullable
    String contradiction() {
        for (Call call : calls) {
            String wrong = call.command == null ? null : wrong(call);
            if (wrong != null) {
                return wrong;
            }
        }
        String shared = shared();
        return shared == null ? orderViolation() : shared;
    }

    /** Returns how many of the recorded client reads and writes have received a result. */
    long answered() {
        return calls.stream().filter(Call::answered).count();
    }

    private @Nullable String wrong(Call write) {
        if (write.answered()) {
            ReplicaComparison.Step step = comparison.at(write.index);
            if (step == null) {
                return write + " was answered with entry " + write.index + ", which no replica has applied";
            }
            if (!Arrays.equals(step.command(), write.command)) {
                return write + " was answered with entry " + write.index + ", which is " + step.call()
                        + " with other arguments";
            }
            return Arrays.equals(step.result(), write.result)
                    ? null
                    : write + " received a different result than entry " + write.index + " computed";
        }
        CommandId id = write.id;
        if (id == null || !write.refused) {
            return null;
        }
        boolean vanished = calls.stream().filter(call -> id.equals(call.id)).allMatch(call -> call.refused);
        return vanished && comparison.executed(id) ? write + " failed definitely, but was applied" : null;
    }

    /** Returns a description of two distinct writes that were answered with the same log entry, or null. */
    private @Nullable String shared() {
        Map<Long, Call> byEntry = new HashMap<>();
        for (Call call : calls) {
            Call other = call.command == null || !call.answered() ? null : byEntry.putIfAbsent(call.index, call);
            if (other != null && !call.repeats(other)) {
                return other + " and " + call + " were both answered with entry " + call.index
                        + ", which was applied once";
            }
        }
        return null;
    }

    /**
     * Returns a description of two calls whose order in the log contradicts real time, or null if there are none. A
     * call must not be ordered before another call that had already returned when it began.
     */
    private @Nullable String orderViolation() {
        TreeMap<Long, Call> events = new TreeMap<>();
        for (Call call : calls) {
            if (call.answered()) {
                // A retry has the start time of the original call. Keep the call with the lower log index.
                events.merge(call.called, call, (one, other) -> one.index <= other.index ? one : other);
                events.put(call.returned, call);
            }
        }
        Call newestReturned = null;
        for (Map.Entry<Long, Call> event : events.entrySet()) {
            Call call = event.getValue();
            if (event.getKey() == call.returned) {
                newestReturned = newestReturned == null || newestReturned.index < call.index ? call : newestReturned;
            } else if (newestReturned != null && behind(call, newestReturned)) {
                return call + " began after " + newestReturned + " had returned, but is ordered before it: entry "
                        + call.index + " versus entry " + newestReturned.index;
            }
        }
        return null;
    }

    private static boolean behind(Call call, Call newestReturned) {
        return call.command == null ? call.index < newestReturned.index : call.index <= newestReturned.index;
    }
}
