package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.inspect.ReplicaAccess;
import io.muster.internal.NodeInternals;
import io.muster.read.ReadOptions;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseLedger;
import io.muster.testing.SimNodes;
import io.muster.testing.release.Journal.Line;
import io.muster.testing.release.Journal.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Simulated nodes that run {@link Journal}s of any {@link Build}, and the oracle of their calls: every acknowledged
 * result and every read must fit the one history that the replicas hold in the end.
 */
final class JournalCluster implements AutoCloseable {

    static final String GROUP = "default";
    static final Duration TIMEOUT = Duration.ofSeconds(3);
    static final Duration PATIENCE = Duration.ofSeconds(150);

    private record Read(int least, Position seen) {}

    final SimNodes sim;
    private final Map<String, Build> builds = new TreeMap<>();
    private final Map<String, Journal> journals = new TreeMap<>();
    private final Map<String, Map<String, String>> keys = new TreeMap<>();

    private final Map<Long, Position> acknowledged = new HashMap<>();
    private final Set<Long> refused = new HashSet<>();
    private final Set<Long> repeated = new HashSet<>();
    private final Set<Long> ambiguous = new HashSet<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    // The nodes on which each write throws an error.
    final Map<Long, Predicate<String>> overflows = new HashMap<>();
    private final Map<Long, Predicate<String>> undecodable = new HashMap<>();
    private long writes;
    private int longest;

    JournalCluster(long seed, int nodes, int padding, Map<String, String> properties, String... witnesses) {
        this(seed, nodes, nodes, padding, properties, witnesses);
    }

    /** Starts the founders. The other machines start with {@link #startClient}, or join when they are restarted. */
    JournalCluster(
            long seed, int nodes, int founders, int padding, Map<String, String> properties, String... witnesses) {
        for (String id : witnesses) {
            keys.put(id, Map.of("muster.role", "witness"));
        }
        SimNodes.Builder builder = SimNodes.builder(seed)
                .nodes(nodes)
                .founders(founders)
                .property("muster.release", "auto")
                .property("muster.election-timeout", "1s")
                .property("muster.heartbeat-interval", "200ms")
                .properties(id -> keys.getOrDefault(id, Map.of()))
                .groups(id -> {
                    journals.put(
                            id,
                            new Journal(build(id), padding)
                                    .overflowing(write -> overflows
                                            .getOrDefault(write, node -> false)
                                            .test(id)));
                    journals.get(id)
                            .failingToDecode(write -> undecodable
                                    .getOrDefault(write, node -> false)
                                    .test(id));
                    return Map.of(GROUP, journals.get(id));
                });
        properties.forEach(builder::property);
        sim = builder.start();
    }

    static JournalCluster ofThree(long seed) {
        JournalCluster cluster = new JournalCluster(seed, 3, 0, Map.of());
        cluster.awaitReady();
        return cluster;
    }

    static String name(Build build) {
        return ReleaseLedger.name(new LocalRelease(new Journal(build, 0), "", () -> 0).id());
    }

    Build build(String id) {
        return builds.getOrDefault(id, Build.A);
    }

    void configure(String id, Map<String, String> properties) {
        keys.put(id, properties);
    }

    /** Stops a node in order if it runs, and starts it with a build. */
    void deploy(String id, Build build) {
        sim.stop(id);
        builds.put(id, build);
        sim.restart(id);
    }

    void rollOut(Build build) {
        for (String id : sim.ids().reversed()) {
            deploy(id, build);
            await(id + " to be ready", () -> isReady(id));
        }
    }

    /** Starts a new client process on a machine. */
    void startClient(String id, Build build) {
        configure(id, Map.of("muster.role", "client"));
        deploy(id, build);
    }

    List<String> running() {
        return sim.ids().stream().filter(sim::isRunning).toList();
    }

    boolean isReady(String id) {
        return sim.isRunning(id) && sim.node(id).glance(GROUP).ready();
    }

    void await(String what, BooleanSupplier condition) {
        try {
            sim.runUntil(what, PATIENCE, condition);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("waiting for " + what + ":\n" + describe(), e);
        }
    }

    String describe() {
        StringBuilder text = new StringBuilder();
        for (String id : running()) {
            ClusterStatus seen = sim.node(id).glance(GROUP);
            text.append("%s %s %s term %d, applied %d of %d, snapshot %d: %s%n  %s%n"
                    .formatted(
                            id,
                            build(id),
                            seen.role(),
                            seen.term(),
                            seen.appliedIndex(),
                            seen.lastIndex(),
                            seen.snapshotIndex(),
                            seen.reason(),
                            status(id)));
        }
        return text.toString();
    }

    void awaitReady() {
        await("all nodes to be ready", () -> running().stream().allMatch(this::isReady));
    }

    Administration administration(String id) {
        return sim.node(id).administration();
    }

    ReplicaAccess replicas(String id) {
        return NodeInternals.of(sim.node(id).host()).replicas();
    }

    /** Returns a node's release status, or null if it has none. */
    ReleaseStatus status(String id) {
        try {
            return administration(id).release(GROUP).orElse(null);
        } catch (MusterException starting) {
            return null;
        }
    }

    String warning(String id) {
        return String.valueOf(sim.node(id).glance(GROUP).warning());
    }

    boolean isActive(String id, Build build) {
        ReleaseStatus status = status(id);
        return status != null && name(build).equals(status.active()) && status.next() == null;
    }

    /** Starts the next write that every build knows. */
    CompletableFuture<Position> write(String id) {
        writes += (writes + 1) % 16 == 0 ? 2 : 1;
        return submit(id, writes, null);
    }

    /** Returns the number of a new write that throws an error on some nodes. */
    long overflowingOn(Predicate<String> nodes) {
        writes += (writes + 1) % 16 == 0 ? 2 : 1;
        overflows.put(writes, nodes);
        return writes;
    }

    /** Returns the number of a new write that some nodes cannot decode, as if their JDK lacked a currency. */
    long undecodableOn(Predicate<String> nodes) {
        long write = overflowingOn(node -> false);
        undecodable.put(write, nodes);
        return write;
    }

    /** Starts a write that only build C knows. */
    CompletableFuture<Position> newWrite(String id) {
        writes += 16 - writes % 16;
        return submit(id, writes, null);
    }

    CompletableFuture<Position> submit(String id, long write, String key) {
        refused.remove(write);
        return sim.node(id)
                .group(GROUP)
                .submit(Journal.command(write), new WriteOptions(TIMEOUT, null, key, true))
                .thenApply(result -> Position.decode(result.bytes()))
                .whenComplete((position, failure) -> {
                    if (failure == null) {
                        acknowledged.put(write, position);
                        longest = Math.max(longest, position.length());
                    } else if (note(failure) instanceof MusterException known && known.outcome() == Outcome.DEFINITE) {
                        refused.add(write);
                    }
                });
    }

    /** Starts one of several calls for the same write. One may be applied although another has failed for certain. */
    CompletableFuture<Position> repeat(String id, long write) {
        if (!repeated.add(write)) {
            ambiguous.add(write);
        }
        return submit(id, write, "write " + write);
    }

    /** Accepts that an acknowledged write is lost. */
    void forget(long write) {
        acknowledged.remove(write);
    }

    private Throwable note(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        failures.add(cause);
        return cause;
    }

    /** Starts a read. A standby sends a portable one to a replica, and runs any other on a copy of the state. */
    CompletableFuture<Position> read(String id, Consistency level, boolean portable) {
        Journal journal = journals.get(id);
        Supplier<Position> query = portable ? journal.portableRead() : journal::position;
        int least = level == Consistency.LOCAL ? 0 : longest;
        return sim.node(id)
                .group(GROUP)
                .readAsync(ReadOptions.of(level, TIMEOUT), query)
                .whenComplete((seen, failure) -> {
                    if (failure != null) {
                        note(failure);
                    } else {
                        reads.add(new Read(least, seen));
                        longest = Math.max(longest, level == Consistency.LOCAL ? 0 : seen.length());
                    }
                });
    }

    Journal journal(String id) {
        return journals.get(id);
    }

    List<Line> history(String id) {
        return journals.get(id).lines();
    }

    /** Checks all calls against the history of the nodes, which must be replicas, and returns that history. */
    List<Line> verify(List<String> replicas) {
        await(
                "equal logs",
                () -> replicas.stream()
                        .map(id -> sim.node(id).glance(GROUP))
                        .allMatch(each -> each.appliedIndex()
                                == sim.node(replicas.getFirst()).glance(GROUP).lastIndex()));
        List<Line> history = history(replicas.getFirst());
        long digest = sim.node(replicas.getFirst()).status(GROUP).digest();
        for (String id : replicas) {
            assertEquals(history, history(id), id);
            assertEquals(digest, sim.node(id).status(GROUP).digest(), id);
        }
        Set<Long> applied = new HashSet<>();
        long hash = 0;
        for (Line line : history) {
            assertTrue(applied.add(line.write()), () -> "applied twice: " + line);
            assertFalse(
                    refused.contains(line.write()) && !ambiguous.contains(line.write()),
                    () -> "refused as definite, but applied: " + line);
            hash = line.build().next(hash, line.write());
            assertEquals(hash, line.hash(), () -> "not applied to the state before it: " + line);
        }
        acknowledged.forEach((write, position) -> {
            assertFits(history, position, "write " + write);
            assertEquals(write, history.get(position.length() - 1).write());
        });
        for (Read read : reads) {
            assertTrue(read.seen.length() >= read.least, () -> "stale: " + read);
            assertFits(history, read.seen, "a read");
        }
        assertEquals(
                List.of(),
                failures.stream()
                        .filter(each -> !(each instanceof MusterException))
                        .toList());
        return history;
    }

    private static void assertFits(List<Line> history, Position position, String call) {
        int length = position.length();
        assertTrue(length <= history.size(), () -> call + " saw " + position + ", which is lost");
        assertEquals(length == 0 ? 0 : history.get(length - 1).hash(), position.hash(), call + " saw another history");
    }

    @Override
    public void close() {
        sim.close();
    }
}
