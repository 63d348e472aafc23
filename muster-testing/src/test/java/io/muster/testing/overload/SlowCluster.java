package io.muster.testing.overload;

import io.muster.ApplyContext;
import io.muster.CommandResult;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.testing.SimNodes;
import io.muster.testing.sim.BlockingWrites;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Three simulated nodes whose writes take virtual time, and the outcomes of their callers. n1 leads. */
final class SlowCluster implements AutoCloseable {
    static final String GROUP = "default";
    static final String OTHER = "other";
    static final Duration PATIENT = Duration.ofMinutes(1);

    /** A command is a number and a duration. A negative number is urgent. */
    static final class Journal implements HandlerTraits.Provider, ServiceRules {
        final List<Integer> applied = new ArrayList<>();

        @Override
        public HandlerTraits traits() {
            return HandlerTraits.NONE.with(this);
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            try {
                if (command[Integer.BYTES] > 0) {
                    BlockingWrites.sleep(Duration.ofMillis(command[Integer.BYTES]));
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            applied.add(ByteBuffer.wrap(command).getInt());
            return new byte[0];
        }

        @Override
        public boolean isUrgent(byte[] command) {
            return ByteBuffer.wrap(command).getInt() < 0;
        }

        @Override
        public String describe(byte[] command) {
            return command[Integer.BYTES] > 0 ? "Journal.slow" : "Journal.quick";
        }
    }

    record Failure(int write, Duration after, MusterException cause) {}

    final SimNodes sim;
    final List<Integer> answered = new ArrayList<>();
    final List<Failure> refused = new ArrayList<>();
    final List<Failure> unknown = new ArrayList<>();
    private final Map<String, Journal> journals = new TreeMap<>();
    private int writes;

    SlowCluster(long seed, Map<String, String> keys) {
        sim = SimNodes.builder(seed)
                .nodes(3)
                .property("muster.election-timeout", "3s")
                .property("muster.heartbeat-interval", "300ms")
                .properties(id -> keys)
                .groups(id -> {
                    journals.put(id, new Journal());
                    return Map.of(GROUP, journals.get(id), OTHER, new Journal());
                })
                .start();
        sim.runUntil("ready nodes", PATIENT, this::isReady);
        sim.node("n1").administration().transfer(GROUP, "n1", PATIENT);
        sim.ids().forEach(id -> group(id).call(command(0, 0), WriteOptions.of(PATIENT)));
        sim.runFor(Duration.ofSeconds(1));
        journals.values().forEach(journal -> journal.applied.clear());
        sim.world().blockingWrites().allow();
    }

    static byte[] command(int number, int millis) {
        return ByteBuffer.allocate(Integer.BYTES + 1)
                .putInt(number)
                .put((byte) millis)
                .array();
    }

    Group group(String id) {
        return sim.node(id).group(GROUP);
    }

    boolean isReady() {
        return sim.ids().stream().allMatch(id -> sim.node(id).glance(GROUP).ready());
    }

    List<Integer> applied(String id) {
        return journals.get(id).applied;
    }

    /** Returns the number of entries that the leader has appended and not applied. */
    long backlog() {
        var status = sim.node("n1").glance(GROUP);
        return status.lastIndex() - status.appliedIndex();
    }

    /** Starts the next write, and runs {@code onAnswer} if it succeeds. */
    void write(String id, int millis, Duration timeout, Runnable onAnswer) {
        int write = ++writes;
        Duration began = sim.now();
        CompletableFuture<CommandResult> call = group(id).submit(command(write, millis), WriteOptions.of(timeout));
        var _ = call.whenComplete((result, thrown) -> {
            if (thrown == null) {
                answered.add(write);
                onAnswer.run();
            } else {
                var cause = (MusterException) (thrown instanceof CompletionException ? thrown.getCause() : thrown);
                (cause.outcome() == Outcome.DEFINITE ? refused : unknown)
                        .add(new Failure(write, sim.now().minus(began), cause));
            }
        });
    }

    /** Starts many writes at once. */
    void burst(String id, int count, int millis, Duration timeout) {
        for (int i = 0; i < count; i++) {
            write(id, millis, timeout, () -> {});
        }
    }

    /** Starts writes of 50 ms through all nodes, at four times the 20 a second that the group can apply. */
    void overload(int seconds, Duration timeout) {
        for (int i = 0; i < 20 * seconds; i++) {
            burst("n" + (1 + i % 3), 4, 50, timeout);
            sim.runFor(Duration.ofMillis(50));
        }
    }

    void awaitOutcomes() {
        sim.runUntil("all outcomes", PATIENT, () -> answered.size() + refused.size() + unknown.size() == writes);
    }

    @Override
    public void close() {
        sim.close();
    }
}
