package io.muster.service.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The deployments of one seed, by a platform that sees only readiness, acts at once, and never removes a member. It
 * changes the machines and the groups together.
 */
final class PlatformRun implements AutoCloseable {
    private static final int DEPLOYMENTS = 4;
    private static final String LACKS_GROUP = "this build lacks group";

    /** The longest time in which a cluster removes a killed machine, and gives its shards to others. */
    private static final Duration COOLDOWN = Duration.ofSeconds(25);

    private final SplittableRandom random;
    private final Consumer<String> coverage;
    private final Machines machines;
    private final boolean previousRelease;
    private final boolean partitions;
    private final Deque<String> spare = new ArrayDeque<>(List.of("n4", "n5", "n6", "n7", "n8", "n9"));
    private final Set<String> used = new TreeSet<>(List.of("n1", "n2", "n3"));
    private final Set<Integer> retired = new TreeSet<>();
    private Build current = Build.WITHOUT;

    /** Whether a machine has gone since the last new one became ready. The next may go only after another has. */
    private boolean spent;

    PlatformRun(long seed, Consumer<String> coverage) {
        this.random = new SplittableRandom(seed * 31 + 7);
        this.coverage = coverage;
        boolean placed = random.nextInt(8) == 0;
        boolean witness = !placed && random.nextInt(4) == 0;
        this.previousRelease = random.nextInt(3) == 0;
        this.partitions = random.nextBoolean();
        this.machines = new Machines(seed, placed, witness, previousRelease);
        coverage.accept(placed ? "placement" : witness ? "a witness" : "three full voters");
        coverage.accept(partitions ? "partitions" : "no partition");
    }

    void run() {
        List.copyOf(machines.live).forEach(this::requireReady);
        machines.run(Duration.ofSeconds(2));
        if (previousRelease) {
            upgrade();
        }
        for (int deployment = 0; deployment < DEPLOYMENTS; deployment++) {
            machines.partitions = partitions;
            deploy();
            machines.partitions = false;
            machines.run(Duration.ofSeconds(3));
        }
        if (current != Build.WITH) {
            restartAll(Build.WITH);
        }
        audit();
    }

    /** Restarts the machines with this release, and kills some while the catalog is born. */
    private void upgrade() {
        current = random.nextBoolean() ? Build.WITH : Build.WITHOUT;
        List<String> order = shuffled();
        for (String id : order) {
            restart(id, current);
            if (!id.equals(order.getLast())) {
                requireReady(id);
            }
        }
        for (int kills = random.nextInt(4); kills > 0; kills--) {
            machines.sim.runFor(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 200 : 1500)));
            List<String> killed = shuffled().subList(0, random.nextInt(1, 4));
            machines.end(killed, false);
            killed.forEach(id -> machines.start(id, current, order));
        }
        order.forEach(this::requireReady);
        machines.run(Duration.ofSeconds(3));
        coverage.accept("the birth of the catalog");
    }

    private void deploy() {
        switch (random.nextInt(8)) {
            case 0 -> takeBack(1);
            case 1 -> takeBack(2);
            case 2 -> returnOldMachine();
            case 3 -> grow();
            case 4 -> rollOut(current);
            default ->
                rollOut(current != Build.WITH ? Build.WITH : random.nextInt(3) == 0 ? Build.WITHOUT : Build.RETIRING);
        }
    }

    private void rollOut(Build build) {
        machines.note("---- rollout of " + build);
        boolean done = (random.nextInt(5) == 0 && machines.live.size() == 3)
                ? replaceTogether(build)
                : shuffled().stream().allMatch(id -> change(id, build));
        if (!done) {
            restartAll(Build.WITH);
            return;
        }
        if (build == Build.RETIRING && current != Build.RETIRING) {
            machines.partitions = false;
            machines.run(Duration.ofSeconds(5));
            retired.addAll(machines.acknowledged.getOrDefault(Build.OPTIONAL, Set.of()));
            machines.acknowledged.remove(Build.OPTIONAL);
            coverage.accept("a retirement");
        }
        current = build;
    }

    /** Gives some machines the optional group, and then the former build again. */
    private void takeBack(int count) {
        if (current != Build.WITHOUT) {
            rollOut(Build.WITH);
            return;
        }
        machines.note("---- rollout to " + count + " machines, which is taken back");
        shuffled().subList(0, count).forEach(id -> change(id, Build.WITH));
        List<String> changed = machines.live.stream()
                .filter(id -> machines.builds.get(id) == Build.WITH)
                .toList();
        if (changed.stream().allMatch(id -> change(id, Build.WITHOUT))) {
            coverage.accept(count == 1 ? "a canary that is taken back" : "a rollback");
        } else {
            restartAll(Build.WITH);
        }
    }

    /** Gives one machine a build in any way. Returns false if the rollout is held. */
    private boolean change(String id, Build build) {
        String next = id;
        switch (random.nextInt(5)) {
            case 0 -> {
                // For a group that the build lacks, this machine goes.
                if (build == Build.WITHOUT && machines.builds.get(id) == Build.WITH) {
                    awaitMargin();
                }
                restart(id, build);
            }
            case 1 -> {
                awaitMargin();
                machines.end(List.of(id), random.nextBoolean());

                machines.sim.wipe(id);
                machines.start(id, build, machines.live);
                coverage.accept("a wiped machine");
            }
            case 2 -> {
                awaitMargin();
                retire(List.of(id), random.nextBoolean());
                next = launch(id, build, List.of());
                coverage.accept("stop first");
            }
            default -> {
                if (random.nextInt(4) == 0) {
                    abandonLaunch(id, build);
                }
                next = launch(id, build, List.of(id));
                boolean ready = isReady(next);
                retire(List.of(ready ? id : next), random.nextBoolean());
                coverage.accept("launch first");
                return ready;
            }
        }
        return isReady(next);
    }

    /** Launches a machine, and kills it if it is held at the end of a short grace period. */
    private void abandonLaunch(String replaced, Build build) {
        if (!spent || machines.partitions) {
            return;
        }
        String id = launch(replaced, build, List.of());
        machines.await(Duration.ofSeconds(random.nextInt(1, 5)), () -> machines.reason(id) == null);
        boolean held = String.valueOf(machines.reason(id)).contains("cannot lose another voter");
        if (!held) {
            isReady(id);
        }
        retire(List.of(id), !held);
        coverage.accept(held ? "a held machine that is killed" : "a launch that is taken back");
    }

    private boolean replaceTogether(Build build) {
        List<String> old = List.copyOf(machines.live);
        List<String> fresh =
                old.stream().map(id -> launch(id, build, List.of())).toList();
        boolean ready = fresh.stream().allMatch(this::isReady);
        retire(ready ? old : fresh, ready || random.nextBoolean());
        coverage.accept("several together");
        return ready;
    }

    private void grow() {
        machines.note("---- growth");
        while (machines.live.size() < 5) {
            if (!isReady(launch("", current, List.of()))) {
                restartAll(Build.WITH);
            }
        }
        coverage.accept("growth");
    }

    /** Starts a machine that the platform has ended, with its disk and its build, and ends it again. */
    private void returnOldMachine() {
        String id = spare.stream().filter(used::contains).findFirst().orElse(null);
        if (id == null) {
            rollOut(current);
            return;
        }
        awaitMargin();
        machines.note("---- return of " + id);
        machines.start(id, machines.builds.get(id), machines.live);
        machines.run(Duration.ofSeconds(random.nextInt(1, 10)));
        machines.end(List.of(id), random.nextBoolean());
        spent = true;
        awaitMargin();
        coverage.accept("a returning machine");
    }

    private void restart(String id, Build build) {
        machines.end(List.of(id), random.nextBoolean());
        machines.start(id, build, machines.live);
    }

    /** An operator ends a held rollout by giving all machines a build, without waiting for each. */
    private void restartAll(Build build) {
        machines.note("---- restart of all with " + build);
        List<String> all = List.copyOf(machines.live);
        for (String id : all) {
            restart(id, build);
            machines.await(Duration.ofSeconds(5), () -> machines.reason(id) == null);
        }
        all.forEach(this::requireReady);
        current = build;
        spent = true;
    }

    /** Starts an empty machine in the role of another, under an id that is new or long unused. */
    private String launch(String replaced, Build build, List<String> going) {
        String id = spare.removeFirst();
        if (!used.add(id)) {
            machines.sim.wipe(id);
        }
        machines.witnesses.remove(id);
        if (machines.witnesses.contains(replaced)) {
            machines.witnesses.add(id);
        }
        machines.start(
                id,
                build,
                machines.live.stream().filter(each -> !going.contains(each)).toList());
        return id;
    }

    private void retire(List<String> ids, boolean orderly) {
        machines.end(ids, orderly);
        spare.addAll(ids);
        spent = true;
    }

    /** Each readiness lets one machine go. A platform that changes its order must therefore pause. */
    private void awaitMargin() {
        if (spent) {
            boolean before = machines.partitions;
            machines.partitions = false;
            machines.await(COOLDOWN, machines::haveOnlyLiveMembers);
            machines.partitions = before;
            spent = false;
        }
    }

    /** Waits for a machine's readiness. Returns false if it is held because its build lacks a group that exists. */
    private boolean isReady(String id) {
        machines.await(
                Machines.TIMEOUT,
                () -> machines.reason(id) == null || machines.reason(id).contains(LACKS_GROUP));
        String reason = machines.reason(id);
        if (reason != null && reason.contains(LACKS_GROUP)) {
            assertEquals(Build.WITHOUT, machines.builds.get(id), reason);
            machines.note(id + " is held");
            coverage.accept("a held rollout");
            return false;
        }
        assertNull(reason, () -> id + " is not ready");
        machines.note(id + " is ready");
        machines.writeToShards(id);
        return true;
    }

    private void requireReady(String id) {
        assertTrue(isReady(id), () -> id + " is held");
    }

    private void audit() {
        Set<String> live = new TreeSet<>(machines.live);
        Supplier<List<Set<String>>> voters = () -> live.stream()
                .flatMap(id -> current.groups().stream().map(group -> machines.voters(id, group)))
                .distinct()
                .toList();
        machines.await(Machines.TIMEOUT, () -> voters.get().equals(List.of(live)));
        assertEquals(List.of(live), voters.get(), "the voters");
        live.forEach(this::requireReady);
        machines.run(Duration.ofSeconds(3));
        assertTrue(machines.acknowledged.containsKey(Build.ALWAYS), "no write was acknowledged");
        for (String id :
                live.stream().filter(each -> !machines.witnesses.contains(each)).toList()) {
            machines.acknowledged.forEach((name, numbers) -> {
                Set<Integer> lost = new TreeSet<>(numbers);
                lost.removeAll(machines.read(id, name));
                assertEquals(Set.of(), lost, "the lost writes of " + name + " on " + id);
            });
            assertTrue(
                    Collections.disjoint(retired, machines.read(id, Build.OPTIONAL)),
                    "retired writes are back on " + id);
        }
    }

    private List<String> shuffled() {
        List<String> ids = new ArrayList<>(machines.live);
        Collections.shuffle(ids, random);
        return ids;
    }

    String timeline() {
        return String.join("\n", machines.timeline) + machines.describe();
    }

    @Override
    public void close() {
        machines.close();
    }
}
