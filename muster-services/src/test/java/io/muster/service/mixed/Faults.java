package io.muster.service.mixed;

import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** The fault schedule of one seed. It injects each kind of fault in random order, and lets the faults overlap. */
final class Faults {
    enum Kind {
        CRASH,
        CRASH_ALL,
        RESTART,
        PAUSE,
        PARTITION,
        ONE_WAY_CUT,
        WIPE,
        JOIN,
        DRAIN,
        CLOCK_OFFSET,
        CLIENT_CRASH,
        CLIENT_REPLACEMENT,
        CLIENT_PARTITION,
        CLIENT_PAUSE;

        boolean ofClient() {
            return name().startsWith("CLIENT_");
        }
    }

    static final List<String> OUTCOMES =
            Arrays.stream(Kind.values()).map(kind -> "fault: " + kind).toList();

    /** A fault in progress. No second fault targets its node. */
    private record Active(String node, Duration until, Runnable end) {}

    private final MixedCluster cluster;
    private final SimNodes sim;
    private final SplittableRandom random;
    private final Tally tally;
    private final ArrayDeque<Kind> planned;
    private final ArrayDeque<String> joiners;
    private final List<Active> active = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private Duration next;

    Faults(MixedCluster cluster, SplittableRandom random, Tally tally) {
        this.cluster = cluster;
        this.sim = cluster.sim();
        this.random = random;
        this.tally = tally;
        joiners = new ArrayDeque<>(
                sim.ids().subList(cluster.shape().founders(), cluster.shape().nodes()));
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        kinds.remove(Kind.JOIN);
        joiners.forEach(node -> kinds.add(Kind.JOIN));
        Collections.shuffle(kinds, random);
        planned = new ArrayDeque<>(kinds);
        next = sim.now().plusSeconds(1);
    }

    /** Plans one further fault that the only voter of a recovered cluster survives too. */
    void planOneMore() {
        List<Kind> kinds = List.of(Kind.CRASH, Kind.CRASH_ALL, Kind.RESTART, Kind.PAUSE, Kind.PARTITION);
        planned.add(kinds.get(random.nextInt(kinds.size())));
        next = sim.now().plusMillis(random.nextLong(1000, 3000));
    }

    /** Adds an event to the report of a failure. */
    void note(String event) {
        history.add(sim.now().toMillis() + " ms: " + event);
    }

    /** Returns whether all faults have been injected and have ended. */
    boolean over() {
        return planned.isEmpty() && active.isEmpty();
    }

    /** Ends and starts the faults that are due. An orderly restart or a drain advances the time. */
    void tick() {
        for (Active fault : List.copyOf(active)) {
            if (sim.now().compareTo(fault.until()) >= 0) {
                active.remove(fault);
                fault.end().run();
            }
        }
        if (planned.isEmpty() || sim.now().compareTo(next) < 0) {
            return;
        }
        List<String> targets = (planned.element().ofClient() ? cluster.clients() : cluster.running())
                .stream()
                        .filter(id ->
                                active.stream().noneMatch(fault -> fault.node().equals(id)))
                        .toList();
        if (targets.isEmpty() || !isPossible(planned.element())) {
            return;
        }
        Kind kind = planned.remove();
        String node = kind == Kind.JOIN ? joiners.remove() : target(targets);
        Duration time = Duration.ofMillis(random.nextLong(200, 5000));
        note(kind + " " + node + " for " + time.toMillis() + " ms");
        tally.count("fault: " + kind);
        Runnable end = inject(kind, node, time);
        active.add(new Active(node, sim.now().plus(time), end));
        next = sim.now().plusMillis(random.nextLong(200, 2600));
    }

    /** Muster survives a wipe only while the other replicas have their data, and drains only members. */
    private boolean isPossible(Kind kind) {
        return switch (kind) {
            case WIPE -> active.isEmpty() && cluster.ready();
            case DRAIN -> cluster.ready();
            default -> true;
        };
    }

    /** Prefers leaders, because they run the work. */
    private String target(List<String> nodes) {
        List<String> groups = sim.node(nodes.getFirst()).groups();
        String group = groups.get(random.nextInt(groups.size()));
        String any = nodes.get(random.nextInt(nodes.size()));
        return nodes.stream()
                .filter(id -> sim.node(id).isLeader(group))
                .findFirst()
                .filter(leader -> random.nextInt(3) > 0)
                .orElse(any);
    }

    /** Starts a fault, and returns the action that ends it. */
    private Runnable inject(Kind kind, String node, Duration time) {
        Runnable nothing = () -> {};
        return switch (kind) {
            case CRASH, CLIENT_CRASH -> {
                sim.crash(node);
                yield () -> sim.restart(node);
            }
            case CRASH_ALL -> {
                List<String> all = cluster.running();
                all.forEach(sim::crash);
                all.forEach(sim::restart);
                yield nothing;
            }
            case RESTART, JOIN, CLIENT_REPLACEMENT -> {
                sim.restart(node);
                yield nothing;
            }
            case PAUSE, CLIENT_PAUSE -> {
                sim.pause(node, time);
                yield nothing;
            }
            case PARTITION -> {
                sim.partition(sim.ids().stream()
                        .filter(id -> id.equals(node) || random.nextInt(5) == 0)
                        .toArray(String[]::new));
                yield sim::heal;
            }
            case CLIENT_PARTITION -> {
                // It may still reach some members, and those need not be the leaders.
                boolean all = random.nextBoolean();
                cluster.members().stream()
                        .filter(id -> all || random.nextBoolean())
                        .forEach(id -> {
                            sim.cut(node, id);
                            sim.cut(id, node);
                        });
                yield sim::heal;
            }
            case ONE_WAY_CUT -> {
                sim.ids().stream().filter(id -> !id.equals(node)).forEach(id -> sim.cut(id, node));
                yield sim::heal;
            }
            case WIPE -> {
                sim.crash(node);
                sim.wipe(node);
                yield () -> sim.restart(node);
            }
            case DRAIN -> {
                cluster.drain(node);
                yield nothing;
            }
            case CLOCK_OFFSET -> {
                sim.clockOffset(node, Duration.ofMillis(random.nextLong(-10_000, 10_000)));
                yield () -> sim.clockOffset(node, Duration.ZERO);
            }
        };
    }

    @Override
    public String toString() {
        return String.join("\n", history);
    }
}
