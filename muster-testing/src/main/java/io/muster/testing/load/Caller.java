package io.muster.testing.load;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.read.ReadOptions;
import io.muster.testing.checker.ClientOracle;
import io.muster.testing.linear.Recorder;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimState;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A client for hand-written scenarios. Each call goes to the first group of the node that the test names. */
public final class Caller {
    /** The default timeout of a call. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ClientOracle oracle;
    private final Recorder recorder;
    private final int number;
    private long lastSerial;

    /**
     * Creates a simulated client.
     *
     * @param oracle the checker that verifies the results which the client receives
     * @param recorder records the client's operations for the linearizability check
     * @param number a client number that is unique in the simulation
     */
    public Caller(ClientOracle oracle, Recorder recorder, int number) {
        this.oracle = oracle;
        this.recorder = recorder;
        this.number = number;
    }

    /** A write request of this simulated client. A test can resend it and check whether it has succeeded. */
    public final class Write {
        private final long serial;
        private final byte[] command;
        private final Duration timeout;
        private @Nullable CommandId id;
        private @Nullable MusterException failure;
        private boolean acknowledged;
        private int answers;

        private final boolean named;
        private final Recorder.Call recorded;

        private Write(long serial, byte[] command, Duration timeout, boolean named, Recorder.Call recorded) {
            this.recorded = recorded;
            this.named = named;
            this.serial = serial;
            this.command = command;
            this.timeout = timeout;
        }

        /**
         * Sends this write to a node, and returns this object without waiting for the reply. Calling the method again
         * retries the write under the same command id.
         */
        public Write send(SimNode node) {
            node.call(running -> {
                Group group = running.group(MusterNode.DEFAULT_GROUP);
                if (id == null && named) {
                    id = group.newCommand();
                }
                return group.submit(command, WriteOptions.of(timeout).withCommandId(id))
                        .whenComplete((result, thrown) -> answered(node, result, thrown));
            });
            return this;
        }

        private void answered(SimNode node, @Nullable CommandResult result, @Nullable Throwable thrown) {
            answers++;
            if (result == null) {
                failure = known(thrown);
                id = id == null ? failure.commandId().orElse(null) : id;
                return;
            }
            acknowledged = true;
            node.guarded(() -> {
                long before = KeyValue.before(result.bytes());
                Requests.succeeded(recorded, before);
                oracle.acknowledged(serial, result.index(), before);
            });
        }

        /**
         * Returns whether the write was acknowledged.
         *
         * @return true once the client has received a successful reply
         */
        public boolean acknowledged() {
            return acknowledged;
        }

        /**
         * Returns whether the latest failed attempt to send this write definitely had no effect or has an unknown
         * outcome.
         *
         * @return the outcome, or null if no attempt has failed
         */
        public @Nullable Outcome failed() {
            MusterException known = failure;
            return known == null ? null : known.outcome();
        }

        /** Returns the exception of the latest failed attempt to send this write, or null if no attempt has failed. */
        public @Nullable MusterException failure() {
            return failure;
        }

        /**
         * Returns how many attempts to send this write have completed, successfully or not.
         *
         * @return the number of answers received
         */
        public int answers() {
            return answers;
        }

        /** Returns the unique value that this write stores under its key. */
        public long value() {
            return serial;
        }
    }

    /** A read request of this simulated client. A test can check whether it has completed and what it returned. */
    public static final class Read {
        private boolean answered;
        private boolean refused;
        private long value;

        private final Recorder.Call recorded;

        private Read(Recorder.Call recorded) {
            this.recorded = recorded;
        }

        /** Returns whether this read has completed successfully, so that its value is available. */
        public boolean answered() {
            return answered;
        }

        /**
         * Returns whether this read ended with an error instead of a value.
         *
         * @return true if the read failed
         */
        public boolean refused() {
            return refused;
        }

        /** Returns the value read, or 0 if the key was absent. */
        public long value() {
            return value;
        }
    }

    private record Seen(long value, long position) {}

    private static MusterException known(@Nullable Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof MusterException ours) {
            return ours;
        }
        throw new IllegalStateException("a call failed with an unexpected exception", cause);
    }

    /** Starts a write of a new value through a node. */
    public Write write(SimNode node, int key) {
        return write(node, key, TIMEOUT);
    }

    /** Starts a write of a new value through a node, with a timeout for each attempt. */
    public Write write(SimNode node, int key, Duration timeout) {
        return begun(key, timeout, true).send(node);
    }

    /**
     * Starts a write without a command id, so that the node assigns one. The id lets the cluster detect duplicates. If
     * the write fails, a retry takes the assigned id from the exception.
     */
    public Write writeUnnamed(SimNode node, int key, Duration timeout) {
        return begun(key, timeout, false).send(node);
    }

    private Write begun(int key, Duration timeout, boolean named) {
        long serial = (long) number << 32 | ++lastSerial;
        // A scenario may send concurrent writes through different nodes, so their order is not checked.
        oracle.begins(serial, number, key);
        oracle.abandoned(serial);
        Recorder.Call recorded = Requests.begin(recorder, number, true, key, serial);
        return new Write(serial, KeyValue.command(true, key, serial, 0), timeout, named, recorded);
    }

    /** Starts a linearizable read on a node. */
    public Read read(SimNode node, int key) {
        return read(node, key, Consistency.LINEARIZABLE);
    }

    /** Starts a read on a node at level LINEARIZABLE or LEASE. */
    public Read read(SimNode node, int key, Consistency level) {
        Read read = new Read(recorder.call(number, "get", Integer.toString(key)));
        long demanded = oracle.demanded();
        SimState state = node.state(0);
        if (state == null) {
            read.refused = true;
            read.recorded.failed();
            return read;
        }
        node.call(running -> running.group(MusterNode.DEFAULT_GROUP)
                .readAsync(ReadOptions.of(level, TIMEOUT), () -> new Seen(state.value(key), state.position()))
                .whenComplete((seen, _) -> {
                    if (seen == null) {
                        read.refused = true;
                        read.recorded.failed();
                    } else {
                        read.answered = true;
                        read.value = seen.value();
                        node.guarded(() -> {
                            Requests.succeeded(read.recorded, seen.value());
                            oracle.read(number, demanded, key, seen.value(), seen.position());
                        });
                    }
                }));
        return read;
    }
}
