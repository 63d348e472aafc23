package io.muster.generated.recovery;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.generated.recovery.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.generated.recovery.Edition.Edit;
import io.muster.generated.recovery.Edition.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The rounds of one seed. Each round begins and ends with nodes that all serve with one build. */
final class RecoveryRun implements AutoCloseable {
    private static final int ROUNDS = 2;

    private final Builds builds;
    private final Consumer<String> coverage;
    private final SplittableRandom random;
    private final Nodes nodes;
    private final List<String> ids;

    /** A seed uses only a few writes, so that a fault of one does not hide the others. */
    private final List<Write> writes = new ArrayList<>();

    private Build current;

    RecoveryRun(long seed, Builds builds, Consumer<String> coverage) {
        this.builds = builds;
        this.coverage = coverage;
        random = new SplittableRandom(seed);
        writes.add(any(List.copyOf(EnumSet.complementOf(EnumSet.of(Write.PLAN, Write.BID)))));
        current = random.nextBoolean() ? builds.of(Edition.FIRST) : edit(Edition.FIRST);
        Map<String, String> keys = random.nextInt(4) > 0
                ? Map.of()
                : Map.of(
                        "muster.snapshot.entries", "" + random.nextInt(5, 20), "muster.compaction.retain-entries", "0");
        nodes = new Nodes(seed, random.nextInt(30) == 0 ? 5 : any(List.of(1, 3)), keys, current);
        ids = nodes.sim.ids();
    }

    void run() {
        assertNull(nodes.await());
        if (random.nextInt(12) == 0) {
            // One graph suffices, and each makes all snapshots slower.
            nodes.call(any(ids), Write.PLAN);
        }
        if (random.nextInt(20) == 0) {
            correctUnsavableState();
        }
        for (int round = 0; round < ROUNDS; round++) {
            nodes.note("---- round " + round);
            switch (random.nextInt(8)) {
                case 0 -> restart();
                case 1 -> disturbOneNode();
                case 2, 3 -> rollOut(edit(current.edition()));
                case 4, 5 -> crashAndDeploy(edit(current.edition()));
                default -> crashAtSwitch(edit(current.edition()));
            }
            for (String node : ids) {
                assertTrue(nodes.call(node, any(writes)), "a ready node fails a write");
            }
            assertEquals(ids.size(), nodes.audit(), "the nodes that apply writes");
        }
        if (random.nextInt(3) == 0) {
            snapshot();
            restart();
            nodes.audit();
        }
    }

    String timeline() {
        return nodes.timeline();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Build edit(Edition from) {
        Build next = builds.of(from.next(random));
        next.edition().differences(from).forEach(edit -> writes.add(edit.write));
        return next;
    }

    /** Prefers the write that the last edit concerns. */
    private Write anyWrite() {
        return random.nextBoolean() ? writes.getLast() : any(writes);
    }

    private void callSome() {
        for (int left = random.nextInt(1, 6); left > 0; left--) {
            nodes.call(any(nodes.running()), anyWrite());
        }
    }

    /** Leaves some calls in flight. */
    private void beginSome() {
        for (int left = random.nextInt(3); left > 0; left--) {
            var _ = nodes.begin(any(nodes.running()), anyWrite());
            runUpTo(4);
        }
    }

    private void runUpTo(int millis) {
        nodes.sim.runFor(Duration.ofNanos(random.nextLong(millis * 1_000_000L)));
    }

    private void snapshot() {
        nodes.note("all nodes take a snapshot");
        ids.forEach(node -> nodes.sim.node(node).administration().snapshot(DEFAULT_GROUP, TIMEOUT));
    }

    private void crashAll() {
        beginSome();
        nodes.running().forEach(nodes::crash);
        passTime();
    }

    private void passTime() {
        nodes.sim.jump(any(List.of(Duration.ofMillis(1), Duration.ofSeconds(10), Duration.ofDays(2))));
    }

    private void restart() {
        callSome();
        if (random.nextBoolean()) {
            runUpTo(4_000);
            crashAll();
        } else {
            beginSome();
            ids.forEach(nodes.sim::stop);
            passTime();
        }
        count("restart", nodes.startAll(current), false);
    }

    /** Deploys a build whose state cannot be saved, and follows the manual's way back. */
    private void correctUnsavableState() {
        Build corrected = current;
        rollOut(builds.of(current.edition().toggle(Edit.COMPARATOR)));
        snapshot();
        nodes.call(any(ids), Write.BID);
        restart();
        nodes.audit();
        if (nodes.startAll(corrected) != null) {
            count("correction of an unsavable state", new Force(nodes, coverage).run(any(ids), false), false);
        }
        current = corrected;
    }

    /** Lets one node miss writes, so that its loaded state has to agree with states that were never loaded. */
    private void disturbOneNode() {
        String node = any(ids);
        callSome();
        beginSome();
        nodes.note(node + " is cut off");
        nodes.sim.partition(node);
        callSome();
        runUpTo(4_000);
        nodes.crash(node);
        nodes.sim.heal();
        nodes.start(node, current);
        count("return of a node", nodes.await(), false);
    }

    private void rollOut(Build next) {
        callSome();
        for (String node : ids) {
            if (!replace(node, next)) {
                return;
            }
        }
        count("rollout", null, false);
        current = next;
    }

    /** Replaces the build of a node, and calls through all nodes. Returns false if the rollout had to be undone. */
    private boolean replace(String node, Build next) {
        beginSome();
        nodes.start(node, next);
        String stop = nodes.await();
        if (stop != null) {
            count("rollout", stop, next.edition().mayLoseDataOf(current.edition()));
            ids.subList(0, ids.indexOf(node) + 1).reversed().forEach(each -> nodes.start(each, current));
            assertNull(nodes.await(), "the undo of a rollout");
            return false;
        }
        ids.forEach(each -> nodes.call(each, anyWrite()));
        nodes.audit();
        return true;
    }

    private void crashAndDeploy(Build next) {
        boolean saved = random.nextBoolean();
        if (saved) {
            snapshot();
        }
        callSome();
        runUpTo(any(List.of(1, 1, 1_000)));
        crashAll();
        // Without the snapshot, the log may hold the switch of an earlier round.
        boolean mustReplay =
                saved && next.edition().differences(current.edition()).equals(List.of(Edit.OTHER_CLASS));
        recover("crash", next, current, !mustReplay);
    }

    /** Crashes all nodes during a switch or just after it, and starts one of its two builds. */
    private void crashAtSwitch(Build next) {
        callSome();
        String decisive = ids.get(ids.size() / 2);
        for (String node : ids.subList(0, ids.size() / 2)) {
            if (!replace(node, next)) {
                return;
            }
        }
        nodes.start(decisive, next);
        boolean during = random.nextInt(3) == 0;
        Duration end = nodes.sim.now().plusSeconds(2);
        while (nodes.sim.now().compareTo(end) < 0
                && !nodes.isActive(decisive)
                && !(during && nodes.isSwitching(decisive))) {
            runUpTo(4);
        }
        if (!during) {
            nodes.call(decisive, writes.getLast());
        }
        crashAll();
        if (random.nextInt(3) > 0) {
            recover("rollback at a switch", current, next, true);
        } else {
            recover("restart at a switch", next, current, true);
        }
    }

    /** Starts a build after a crash. If it stops, the operator forces it or goes back to the other build. */
    private void recover(String what, Build wanted, Build other, boolean mayStop) {
        String stop = nodes.startAll(wanted);
        count(what, stop, mayStop);
        boolean mayLose = wanted.edition().mayLoseDataOf(other.edition());
        if (stop != null && random.nextBoolean()) {
            stop = failToStart(other, wanted);
        }
        if (stop != null && stop.contains("MUSTER-0612") && random.nextInt(4) > 0) {
            stop = new Force(nodes, coverage).run(any(ids), random.nextBoolean());
        }
        if (stop != null) {
            assertNull(nodes.startAll(other), "neither build serves");
            nodes.audit();
            stop = nodes.startAll(wanted);
            count("deployment after an orderly stop", stop, mayLose);
        }
        current = stop == null ? wanted : other;
        if (stop != null) {
            assertNull(nodes.startAll(other), "the undo of a deployment");
        }
    }

    /** Tries a build on one node, where it dies at each start, as of a full heap. */
    private String failToStart(Build dying, Build wanted) {
        String node = any(ids);
        for (int attempt = 0; attempt < 2; attempt++) {
            nodes.start(node, dying);
            runUpTo(any(List.of(5, 50, 300)));
            nodes.crash(node);
        }
        coverage.accept("old build died");
        nodes.start(node, wanted);
        return nodes.await();
    }

    private void count(String what, String stop, boolean mayStop) {
        assertTrue(stop == null || mayStop, () -> "a " + what + " has stopped without a reason: " + stop);
        coverage.accept(what + (stop == null ? " served" : " stopped"));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
