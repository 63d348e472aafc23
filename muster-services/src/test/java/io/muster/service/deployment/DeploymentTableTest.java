package io.muster.service.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterException;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rolls a change out and back while a service is busy. In each cell, all work is finished and no call fails, or the
 * rollout stops at its first node.
 */
@Tag("deep")
class DeploymentTableTest {
    private static final List<String> NODES = List.of("n3", "n2", "n1");

    @SuppressWarnings("ImmutableEnumChecker") // an edition has only classes and functions without state
    enum Change {
        NOTHING(Edition.FIRST),
        PARAMETERS(Edition.FIRST),
        ADDED_FIELD(Edition.WIDER),
        RETYPED_FIELD(Edition.RETYPED);

        final Edition<?, ?> edition;

        Change(Edition<?, ?> edition) {
            this.edition = edition;
        }
    }

    private final BusyService.Ledger ledger = new BusyService.Ledger();
    private final Map<String, Change> builds = new HashMap<>();
    private final Map<String, BusyService.Node<?, ?>> nodes = new TreeMap<>();
    private final Map<String, CompletableFuture<?>> callers = new HashMap<>();
    private final Set<String> serving = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private BusyService row;
    private ServiceCluster cluster;
    private int requests;
    private boolean lossAccepted;

    static Stream<Arguments> cells() {
        return Stream.of(BusyService.values())
                .flatMap(row -> Stream.of(Change.values())
                        .filter(change -> row.storesValues || change.edition.equals(Edition.FIRST))
                        .filter(change -> (row + " " + change).matches(System.getProperty("muster.test.cells", ".*")))
                        .map(change -> Arguments.of(row, change)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("cells")
    void workIsFinishedAndNoCallFails(BusyService service, Change change) {
        start(service);
        List<String> deployed = new ArrayList<>();
        for (String node : NODES) {
            deployed.add(node);
            if (!deploy(node, change)) {
                break;
            }
        }
        int expected = change == Change.RETYPED_FIELD ? 1 : NODES.size();
        if (deployed.size() != expected) {
            faults.add("rollout: it has restarted " + deployed);
        }
        check("rollout", change);

        for (String node : deployed) {
            if (!deploy(node, Change.NOTHING)) {
                faults.add("rollback: " + node + " is not ready");
            }
        }
        acceptListedLoss();
        check("rollback", change);
        assertEquals(List.of(), faults, service + ", " + change);
    }

    private void start(BusyService service) {
        row = service;
        Map<String, String> properties = new TreeMap<>(row.properties(false));
        properties.putAll(Map.of("muster.shards", "2", "muster.shutdown.grace", "2s"));
        cluster = new ServiceCluster(1, properties, this::declare, row.service);
        pass(5);
        NODES.forEach(this::serve);
        pass(8);
    }

    private void declare(Services on) {
        Change build = builds.getOrDefault(on.node().id(), Change.NOTHING);
        var node = new BusyService.Node<>(on, build.edition, build == Change.PARAMETERS, ledger);
        nodes.put(on.node().id(), node);
        row.declare(node);
    }

    /** Sends a node one request after the other, as a load balancer does while the node is ready. */
    private void serve(String id) {
        BusyService.Node<?, ?> node = nodes.get(id);
        serving.add(id);
        callers.put(id, cluster.fork(id, () -> {
            while (serving.contains(id)) {
                try {
                    row.call(node, "r" + requests++);
                } catch (MusterException e) {
                    failures.add(builds.getOrDefault(id, Change.NOTHING) + " " + e.getMessage());
                }
                node.on().node().host().sleep(Duration.ofSeconds(row.concurrency == 1 ? 1 : 2));
            }
            return true;
        }));
    }

    private void drain(String id) {
        if (serving.remove(id)) {
            cluster.sim().await(callers.get(id));
        }
    }

    /** Restarts a node with a build, and returns whether it has become ready. */
    private boolean deploy(String id, Change build) {
        drain(id);
        cluster.sim().stop(id);
        ledger.running.remove(id);
        builds.put(id, build);
        cluster.nextStart.clear();
        cluster.nextStart.putAll(row.properties(build == Change.PARAMETERS));
        cluster.sim().restart(id);
        pass(4);
        boolean ready = !ledger.failedStarts.remove(id)
                && problems(id).stream()
                        .noneMatch(each ->
                                each.is(ProblemKind.NODE_UNREADY) && each.node().equals(id));
        if (ready) {
            serve(id);
        }
        pass(7);
        return ready;
    }

    /** Does what the list of problems tells an operator. */
    private void acceptListedLoss() {
        if (problems("n1").stream().anyMatch(problem -> problem.cause().contains("accept-loss"))) {
            lossAccepted = true;
            assertEquals(
                    List.of("Parcel.voucher"),
                    cluster.on("n1").unwrap(Builds.class).acceptLoss());
        }
    }

    private void check(String column, Change change) {
        // The one exception: an older build refuses to overwrite a field that it lacks, until the loss is accepted.
        failures.removeIf(failure -> row == BusyService.COLLECTION
                && change == Change.ADDED_FIELD
                && failure.startsWith("NOTHING MUSTER-0971"));
        Set<String> due = Set.copyOf(ledger.due);
        int before = ledger.done.size();
        // A schedule that has just changed may need a period of 10 s and a run of 8 s.
        pass(row == BusyService.SCHEDULE ? 19 : 12);
        for (int second = 0; second < 60 && !unfinished(due).isEmpty(); second++) {
            pass(1);
        }
        if (!unfinished(due).isEmpty() || ledger.done.size() == before) {
            faults.add(column + ": " + unfinished(due).size() + " of " + due.size() + " unfinished, "
                    + (ledger.done.size() - before) + " done since");
            ledger.due.removeAll(unfinished(due));
        }
        if (!failures.isEmpty()) {
            faults.add(column + ": " + failures.size() + " calls failed, such as " + failures.getFirst());
            failures.clear();
        }
        if (ledger.mostAtOnce > row.concurrency) {
            faults.add(column + ": " + ledger.mostAtOnce + " ran at once");
        }
        problems("n1").stream()
                .filter(problem -> !problem.is(ProblemKind.NODE_UNREADY) || column.equals("rollback"))
                .forEach(problem -> faults.add(column + ": listed " + problem.summary()));
    }

    /** Returns the work that is not done with all its fields. After an accepted loss, the id suffices. */
    private Set<String> unfinished(Set<String> due) {
        Set<String> done = Set.copyOf(ledger.done);
        Set<String> open = new TreeSet<>(due);
        open.removeIf(label -> done.contains(label) || (lossAccepted && done.contains(label.replace("+V", ""))));
        return open;
    }

    private List<Problem> problems(String node) {
        return cluster.on(node).unwrap(ProblemMonitor.class).view().problems();
    }

    private void pass(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }
}
