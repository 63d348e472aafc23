package io.muster.generated.recovery;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.ClusterStatus;
import io.muster.CommandResult;
import io.muster.Consistency;
import io.muster.Member;
import io.muster.WriteOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The rounds of one seed, each of which retires the bean's group on some nodes and brings its name back. Every
 * acknowledged write must stay unless a majority has retired the group since, and then it must stay deleted.
 */
final class RetirementRun implements AutoCloseable {
    private static final int ROUNDS = 3;
    private static final String OTHER = "other";
    private static final Duration STEP = Duration.ofMillis(100);

    private final SplittableRandom random;
    private final Build build;
    private final Consumer<String> coverage;
    private final SimNodes sim;
    private final List<String> timeline = new ArrayList<>();
    private final Map<String, Build.Replica> replicas = new TreeMap<>();

    /** The nodes whose build lacks the bean, and lists its group as retired. */
    private final Set<String> retiring = new TreeSet<>();

    /** The nodes whose build lacks the bean, but keeps its group. */
    private final Set<String> lacking = new TreeSet<>();

    private final Set<String> acknowledged = new TreeSet<>();
    private final Set<String> deleted = new TreeSet<>();
    private int calls;

    RetirementRun(long seed, Build build, Consumer<String> coverage) {
        this.build = build;
        this.coverage = coverage;
        random = new SplittableRandom(seed);
        String entries = random.nextBoolean() ? "100000" : "" + random.nextInt(5, 20);
        sim = SimNodes.builder(seed)
                .nodes(random.nextInt(4) == 0 ? 5 : 3)
                .property("muster.limits.command-size", "8KiB")
                .property("muster.log.segment-size", "64KiB")
                .property("muster.election-timeout", "1s")
                .property("muster.heartbeat-interval", "250ms")
                .property("muster.snapshot.entries", entries)
                .property("muster.compaction.retain-entries", "0")
                .prepare(SimWorld::askPeersAtStart)
                .properties(id -> retiring.contains(id) ? Map.of("muster.groups.retired", DEFAULT_GROUP) : Map.of())
                .groups(this::groups)
                .start();
    }

    private Map<String, CommandHandler> groups(String id) {
        Map<String, CommandHandler> groups = new TreeMap<>(Map.of(OTHER, CommandHandler.NONE));
        if (!retiring.contains(id) && !lacking.contains(id)) {
            replicas.put(id, build.newReplica());
            groups.put(DEFAULT_GROUP, replicas.get(id).machine());
        }
        return groups;
    }

    void run() {
        audit();
        for (int round = 0; round < ROUNDS; round++) {
            note("---- round " + round);
            List<String> nodes = new ArrayList<>(sim.ids());
            Collections.shuffle(nodes, random);
            writeSome(nodes, 30);
            switch (random.nextInt(5)) {
                case 0 -> retireOnOne(nodes);
                case 1 -> retireOnOneThatOthersNeed(nodes);
                case 2 -> retireWithWipedMember(nodes);
                default -> retireWithoutMinority(nodes);
            }
            audit();
            writeSome(nodes, 3);
            audit();
        }
        removeWhileMembersAreWiped(sim.ids());
        audit();
    }

    private void retireWithoutMinority(List<String> nodes) {
        List<String> absent = nodes.subList(0, random.nextInt(nodes.size() / 2) + 1);
        List<String> present = nodes.subList(absent.size(), nodes.size());
        boolean cutOff = random.nextInt(3) == 0;
        if (cutOff) {
            note(absent + " are cut off");
            sim.partition(absent.toArray(String[]::new));
        } else {
            absent.forEach(this::end);
        }
        for (int times = random.nextInt(4) == 0 ? 2 : 1; times > 0; times--) {
            retire(present);
            bringBack(present);
            await(present, DEFAULT_GROUP);
            writeSome(present, 30);
        }
        if (random.nextBoolean()) {
            // The returning nodes are needed for the next election.
            end(present.getFirst());
        }
        sim.heal();
        if (!cutOff) {
            absent.forEach(this::start);
        }
        runUpTo(3_000);
        if (random.nextBoolean()) {
            end(absent.getFirst());
        }
        await(running(), DEFAULT_GROUP, running().size() > nodes.size() / 2);
        coverage.accept(cutOff ? "successor met a running member" : "successor met a stopped member");
    }

    private void retireWithWipedMember(List<String> nodes) {
        retire(nodes);
        boolean forgets = random.nextBoolean();
        if (forgets) {
            bringBack(nodes.subList(1, nodes.size()));
            retiring.clear();
        }
        wipe(nodes.getFirst());
        if (!forgets) {
            await(nodes, OTHER);
            bringBack(nodes);
        }
        coverage.accept("successor met a wiped member");
    }

    /** The wiped members are the first to get the name back. If they are a majority, the group must be retired. */
    private void removeWhileMembersAreWiped(List<String> nodes) {
        lacking.addAll(nodes);
        nodes.forEach(node -> start(node, false));
        List<String> wiped = nodes.subList(0, random.nextInt(1, nodes.size()));
        for (String node : wiped) {
            await(nodes, OTHER);
            // A node that is held does not show whether the catalog has readmitted it.
            sim.runFor(Duration.ofSeconds(5));
            wipe(node);
        }
        await(nodes, OTHER);
        for (String node : nodes) {
            lacking.remove(node);
            start(node, false);
            runUpTo(5_000);
            boolean serves = write(node) || sim.node(node).glance(DEFAULT_GROUP).ready();
            assertFalse(serves && wiped.size() > nodes.size() / 2, "wiped members have begun the group again");
        }
        if (wiped.size() > nodes.size() / 2) {
            retire(nodes);
            bringBack(nodes);
        }
        coverage.accept(
                wiped.size() > nodes.size() / 2 ? "an unused group lost its majority" : "an unused group returned");
    }

    private void retireOnOne(List<String> nodes) {
        String alone = nodes.getFirst();
        start(alone, true);
        writeSome(nodes.subList(1, nodes.size()), 10);
        if (nodes.size() > 3 && random.nextBoolean()) {
            wipe(nodes.get(1));
        }
        start(alone, false);
        runUpTo(5_000);
        if (random.nextBoolean()) {
            end(alone);
        }
        coverage.accept("one node retired the group");
    }

    /** The node has helped to commit writes that the only other running members lack. */
    private void retireOnOneThatOthersNeed(List<String> nodes) {
        int lagging = nodes.size() / 2;
        List<String> ahead = nodes.subList(lagging, nodes.size());
        nodes.subList(0, lagging).forEach(this::end);
        await(ahead, DEFAULT_GROUP);
        writeSome(ahead, 10);
        ahead.forEach(this::end);
        start(ahead.getFirst(), true);
        start(ahead.getFirst(), false);
        nodes.subList(0, lagging).forEach(this::start);
        sim.runFor(Duration.ofSeconds(8));
        assertTrue(write(any(running())), "a single node has deleted the latest entries");
        coverage.accept("a minority deleted nothing");
    }

    private void retire(List<String> nodes) {
        nodes.forEach(node -> start(node, true));
        deleted.addAll(acknowledged);
        acknowledged.clear();
        runUpTo(2_000);
        if (random.nextBoolean()) {
            String again = any(nodes);
            end(again);
            start(again);
        }
        await(nodes, OTHER);
        // The nodes are ready at once while they take a cut-off voter, which still has the group, for reachable.
        sim.runFor(Duration.ofSeconds(5));
    }

    private void bringBack(List<String> nodes) {
        for (String node : nodes) {
            start(node, false);
            runUpTo(any(List.of(1, 100, 3_000)));
        }
    }

    private void start(String node, boolean retired) {
        if (sim.isRunning(node)) {
            end(node);
        }
        retiring.remove(node);
        if (retired) {
            retiring.add(node);
        }
        start(node);
    }

    private void start(String node) {
        note(node + (retiring.contains(node) || lacking.contains(node) ? " starts without the group" : " starts"));
        sim.restart(node);
    }

    private void end(String node) {
        if (!sim.isRunning(node)) {
            return;
        }
        if (random.nextBoolean()) {
            note(node + " stops");
            sim.stop(node);
        } else {
            note(node + " crashes");
            sim.world().nodes().get(sim.ids().indexOf(node)).crash(any(List.of(SimDisk.Loss.ALL, SimDisk.Loss.RANDOM)));
        }
    }

    private void wipe(String node) {
        end(node);
        note(node + " is wiped");
        sim.wipe(node);
        start(node);
    }

    private List<String> running() {
        return sim.ids().stream().filter(sim::isRunning).toList();
    }

    private void writeSome(List<String> nodes, int most) {
        for (int left = random.nextInt(1, most); left > 0; left--) {
            write(any(nodes));
        }
    }

    private boolean write(String node) {
        String call = Edition.Write.PAY.method() + ++calls;
        CompletableFuture<CommandResult> answer = sim.node(node)
                .group(DEFAULT_GROUP)
                .submit(build.command(Edition.Write.PAY.method(), call), WriteOptions.of(Duration.ofSeconds(5)));
        sim.runUntil("an answer", Nodes.TIMEOUT, answer::isDone);
        note(node + " calls " + call + (answer.isCompletedExceptionally() ? ": " + answer.exceptionNow() : ""));
        return !answer.isCompletedExceptionally() && acknowledged.add(call);
    }

    private void await(List<String> nodes, String group, boolean hasQuorum) {
        if (hasQuorum) {
            await(nodes, group);
        }
    }

    /** Waits until nodes are ready and vote. Restarts those that ask for it, as a liveness probe would. */
    private void await(List<String> nodes, String group) {
        List<String> waiting = List.of();
        for (long left = Nodes.TIMEOUT.dividedBy(STEP); left > 0; left--) {
            sim.runFor(STEP);
            waiting = nodes.stream()
                    .map(node -> reason(node, group))
                    .filter(why -> !why.isEmpty())
                    .toList();
            if (waiting.isEmpty()) {
                return;
            }
        }
        fail("not ready: " + waiting);
    }

    private String reason(String node, String group) {
        ClusterStatus status = sim.node(node).glance(group);
        if (status.phase() == ClusterStatus.Phase.HALTED) {
            assertTrue(status.reason().contains("MUSTER-0210"), () -> node + " has halted: " + status.reason());
            coverage.accept("log set aside");
            start(node);
            return node + " has restarted";
        }
        boolean votes = status.members().stream()
                .anyMatch(member -> member.id().equals(node) && member.role() == Member.Role.VOTER);
        boolean held = lacking.contains(node) && String.valueOf(status.reason()).contains("lacks group");
        return (status.ready() || held) && votes ? "" : node + ": " + status.reason() + " " + status.members();
    }

    /** Starts all nodes, and checks the state of each. */
    private void audit() {
        sim.ids().stream().filter(node -> !sim.isRunning(node)).forEach(this::start);
        // A node that was cut off may be ready until it hears of the successor.
        sim.runFor(Duration.ofSeconds(5));
        await(sim.ids(), OTHER);
        await(sim.ids(), DEFAULT_GROUP);
        for (String node : sim.ids()) {
            String facts = sim.node(node)
                    .group(DEFAULT_GROUP)
                    .read(
                            Consistency.LINEARIZABLE,
                            Nodes.TIMEOUT,
                            replicas.get(node).bean()::toString);
            assertEquals(List.of(), having(acknowledged, facts, false), "the lost writes on " + node);
            assertEquals(List.of(), having(deleted, facts, true), "the retired writes on " + node);
        }
    }

    private static List<String> having(Set<String> calls, String facts, boolean present) {
        return calls.stream()
                .filter(call -> facts.contains(call + " runs=1;") == present)
                .toList();
    }

    private void runUpTo(int millis) {
        sim.runFor(Duration.ofNanos(random.nextLong(millis * 1_000_000L)));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void note(String event) {
        timeline.add(sim.now().toMillis() + " ms: " + event);
    }

    String timeline() {
        return String.join("\n", timeline);
    }

    @Override
    public void close() {
        sim.close();
    }
}
