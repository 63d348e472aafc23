package io.muster.testing.load;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.read.ClientSession;
import io.muster.testing.checker.CallsAnswered;
import io.muster.testing.checker.ClientOracle;
import io.muster.testing.checker.Goal;
import io.muster.testing.linear.Recorder;
import io.muster.testing.sim.SimCrash;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimState;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that makes one call at a time through the group of some node, as an application does. It retries a
 * write that gets no response or a retryable failure under the same command id, usually through another node. The
 * outcome is recorded only when the write completes or the client's deadline passes.
 */
final class SimClient {
    private static final long DEADLINE = 8_000_000;
    private static final int KEYS_A_GROUP = 1_000;

    private final Workload load;
    private final SimWorld world;
    private final int number;
    private final int group;
    private final ClientOracle oracle;
    private final SplittableRandom random;
    private final long attemptMicros;
    private final boolean assignsIds;
    /** Whether this client is a liveness probe, which stops after one successful write and one linearizable read. */
    private final boolean probes;

    private int home;
    private long writes;
    private long reads;
    private final ClientSession session = ClientSession.begin();
    private @Nullable Call open;

    /** The state of a read or write that this simulated client has started, kept across its retries. */
    private static final class Call {
        private final long deadline;
        private final int key;
        private final long serial;
        private final byte[] command;
        private final ReadLevel level;
        private final long demanded;
        /**
         * The entry for this call in the history that is checked for linearizability. Null for a read at a weaker
         * consistency level, which that check leaves out.
         */
        private final Recorder.@Nullable Call recorded;

        private @Nullable CommandId id;
        private int attempts;
        /** The number of attempts that failed definitely, and so can never take effect. */
        private int definiteFailures;

        Call(
                long deadline,
                int key,
                long serial,
                byte[] command,
                ReadLevel level,
                long demanded,
                Recorder.@Nullable Call recorded) {
            this.recorded = recorded;
            this.level = level;
            this.deadline = deadline;
            this.key = key;
            this.serial = serial;
            this.command = command;
            this.demanded = demanded;
        }

        boolean reads() {
            return serial == 0;
        }
    }

    /** The value that a read returned, and the applied index at which it ran. */
    private record Seen(long value, long position) {}

    SimClient(Workload load, SimWorld world, int number, int group, boolean probes) {
        this.probes = probes;
        this.load = load;
        this.world = world;
        this.number = number;
        this.group = group;
        this.oracle = load.oracle(group);
        this.random = world.random();
        this.attemptMicros = 100_000L << random.nextInt(6);
        this.assignsIds = random.nextBoolean();
        this.home = random.nextInt(world.nodes().size());
        world.scheduler().after(random.nextLong(200_000), this::next);
    }

    /** Returns whether a call is in progress. */
    boolean busy() {
        return open != null;
    }

    /** Returns a condition that holds once this client has completed another write and another read. */
    Goal served() {
        return new CallsAnswered(() -> writes, () -> reads);
    }

    private void next() {
        if (!load.active() || open != null || (probes && reads > 0)) {
            return;
        }
        long idle = load.idle(world.scheduler().now());
        if (idle > 0) {
            world.scheduler().after(idle + random.nextLong(100_000), this::next);
            return;
        }
        int key = random.nextInt(load.mix().keys());
        long deadline = world.scheduler().now() + DEADLINE;
        if (probes ? writes > 0 : random.nextInt(100) < load.mix().readPercent()) {
            ReadLevel level = probes ? ReadLevel.NONE : load.mix().drawLevel(random);
            Recorder.Call recorded = level.linearizable()
                    ? load.recorder().call(number, "get", Integer.toString(recordedKey(key)))
                    : null;
            // The oracle itself tracks what a session has seen (O3).
            long demanded = level.linearizable() ? oracle.demanded() : 0;
            open = new Call(deadline, key, 0, new byte[0], level, demanded, recorded);
        } else {
            long serial = load.nextSerial();
            oracle.begins(serial, number, key);
            boolean sets = random.nextInt(10) > 0;
            Recorder.Call recorded = Requests.begin(load.recorder(), number, sets, recordedKey(key), serial);
            byte[] command = KeyValue.command(
                    sets, key, serial, random.nextInt(load.mix().padding() + 1));
            open = new Call(deadline, key, serial, command, ReadLevel.NONE, 0, recorded);
        }
        attempt(open);
    }

    private String groupName() {
        return world.groups().get(group).name();
    }

    /**
     * Converts a data key of this client's Raft group to the key used in the linearizability history. All groups share
     * that history, so each group gets its own range of keys.
     */
    private int recordedKey(int key) {
        return KEYS_A_GROUP * group + key;
    }

    private void finished(Call call, String how) {
        if (open == call) {
            open = null;
            world.counts().add(how);
            world.scheduler().after(1 + random.nextLong(2 * load.mix().pauseMicros()), this::next);
        }
    }

    private SimNode choose() {
        if (random.nextInt(4) == 0) {
            home = random.nextInt(world.nodes().size());
        }
        return world.node(home);
    }

    private void attempt(Call call) {
        if (world.scheduler().now() >= call.deadline) {
            giveUp(call);
            return;
        }
        int attempt = ++call.attempts;
        // Back off, or a slow cluster would spend all its time on abandoned attempts.
        long timeoutMicros = Math.min(
                attemptMicros << Math.min(6, attempt - 1),
                call.deadline - world.scheduler().now());
        if (attempt > 1 && !call.reads()) {
            world.counts().add("client: writes sent again");
        }
        SimNode node = choose();
        if (node.node() == null || node.still()) {
            // The node is down.
            call.definiteFailures++;
            retryAfter(call, 10_000 + random.nextLong(100_000));
            return;
        }
        Duration timeout = Duration.ofNanos(1_000 * timeoutMicros);
        if (call.reads()) {
            read(call, attempt, node, timeout);
        } else {
            write(call, attempt, node, timeout);
        }
        // Retry even if the node crashes and never replies.
        retryAfter(call, 2 * timeoutMicros + 100_000);
    }

    private void write(Call call, int attempt, SimNode node, Duration timeout) {
        node.call(running -> {
            Group at = running.group(groupName()).in(session);
            if (assignsIds && call.id == null) {
                call.id = newCommandId(at);
            }
            return at.submit(call.command, WriteOptions.of(timeout).withCommandId(call.id))
                    .whenComplete(
                            (result, failure) -> node.guarded(() -> answered(node, call, attempt, result, failure)));
        });
    }

    /**
     * Returns a new id for a write, or null if the node has not yet been admitted to the cluster. Such a node rejects
     * all writes, so no id is needed.
     */
    private static @Nullable CommandId newCommandId(Group at) {
        try {
            return at.newCommand();
        } catch (NotReadyException waiting) {
            return null;
        }
    }

    private void read(Call call, int attempt, SimNode node, Duration timeout) {
        SimState state = node.state(group);
        if (state == null) {
            return;
        }
        node.call(running -> {
            Group at = running.group(groupName()).in(session);
            return at.readAsync(call.level.within(timeout), () -> new Seen(state.value(call.key), state.position()))
                    .whenComplete(
                            (seen, failure) -> node.guarded(() -> answeredRead(node, call, attempt, seen, failure)));
        });
    }

    /**
     * Retries a call on a random node after {@code micros}, unless the call has ended or was already retried by then.
     * Gives up instead on a write that has no command id and may have taken effect, because it could be applied twice.
     */
    private void retryAfter(Call call, long micros) {
        int attempt = call.attempts;
        world.scheduler().after(micros, () -> {
            if (open == call && call.attempts == attempt) {
                home = random.nextInt(world.nodes().size());
                if (call.reads() || call.id != null || call.definiteFailures == call.attempts) {
                    attempt(call);
                } else {
                    // Without a command id, a retry could apply the write twice.
                    giveUp(call);
                }
            }
        });
    }

    private void answered(
            SimNode node, Call call, int attempt, @Nullable CommandResult result, @Nullable Throwable failure) {
        if (SimCrash.caught(failure, node)) {
            return;
        }
        if (result != null) {
            // Late replies are checked too.
            long before = KeyValue.before(result.bytes());
            Requests.succeeded(call.recorded, before);
            oracle.acknowledged(call.serial, result.index(), before);
            load.acknowledged(group, world.scheduler().now());
            writes++;
            finished(call, "client: writes acknowledged");
            return;
        }
        MusterException why = known(failure);
        if (why.outcome() == Outcome.DEFINITE) {
            call.definiteFailures++;
        }
        world.counts().add("client: answers " + why.code() + " " + why.outcome());
        if (call.id == null) {
            call.id = why.commandId().orElse(null);
        }
        if (open != call || call.attempts != attempt) {
            return;
        }
        if (why.retryable()) {
            retryAfter(call, 10_000 + random.nextLong(100_000));
        } else {
            giveUp(call);
        }
    }

    private static MusterException known(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof MusterException ours) {
            return ours;
        }
        throw new IllegalStateException("a call failed with an unexpected exception", cause);
    }

    private void giveUp(Call call) {
        if (call.reads()) {
            Requests.gaveUp(call.recorded, true); // A read never has an effect.
            finished(call, "client: reads failed");
        } else if (call.definiteFailures == call.attempts) {
            Requests.gaveUp(call.recorded, true);
            oracle.failedForGood(call.serial);
            finished(call, "client: writes failed, DEFINITE");
        } else {
            Requests.gaveUp(call.recorded, false);
            oracle.abandoned(call.serial);
            finished(call, "client: writes failed, UNKNOWN");
        }
    }

    private void answeredRead(SimNode node, Call call, int attempt, @Nullable Seen seen, @Nullable Throwable failure) {
        if (SimCrash.caught(failure, node) || open != call || call.attempts != attempt) {
            return;
        }
        if (seen == null) {
            world.counts().add("client: answers " + known(failure).code() + " to a read");
            retryAfter(call, 10_000 + random.nextLong(100_000));
        } else {
            Requests.succeeded(call.recorded, seen.value());
            judge(call, seen);
            reads++;
            finished(call, "client: reads answered");
        }
    }

    /** Checks a read against the guarantee of its consistency level. */
    private void judge(Call call, Seen seen) {
        switch (call.level.consistency()) {
            case LINEARIZABLE, LEASE, SESSION ->
                oracle.read(number, call.demanded, call.key, seen.value(), seen.position());
            case BOUNDED -> {
                long since = world.scheduler().now() - call.level.oldestMicros();
                long demanded = load.acknowledgedBefore(group, since);
                oracle.readAnywhere(number, demanded, call.key, seen.value(), seen.position());
            }
            case LOCAL -> oracle.readAnywhere(number, 0, call.key, seen.value(), seen.position());
        }
    }
}
