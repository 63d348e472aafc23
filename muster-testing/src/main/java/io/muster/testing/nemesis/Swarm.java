package io.muster.testing.nemesis;

import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import io.muster.testing.sim.Weather;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The fault mix of one seed: a subset of all fault kinds, each with its own rate, and the restarts of crashed nodes.
 * All faults are planned in advance and each has its own random source, so omitting some does not change the timing or
 * draws of the others.
 */
public final class Swarm {
    private static final long POLL_MICROS = 20_000;
    /** The delay before a failed node start is retried. */
    private static final long REFUSED_MICROS = 500_000;
    /**
     * The maximum simulated time during which faults are injected, in microseconds. {@link #heal} may end the injection
     * earlier.
     */
    public static final long LONGEST_MICROS = 20_000_000;

    /**
     * A fault that {@code nemesis} will inject at the simulated {@code time}. Each fault has its own random source, so
     * leaving one out of a rerun does not change the others.
     */
    private record PlannedFault(long time, Nemesis nemesis, SplittableRandom random) {}

    /** The restart schedule of a node that is down. */
    private static final class Downtime {
        private final SplittableRandom random;
        private int times;
        private long until;
        private boolean noticed;
        private boolean over;

        Downtime(SplittableRandom random) {
            this.random = random;
        }
    }

    private final SimWorld world;
    private final Schedule schedule;
    private final SplittableRandom random;
    private final List<Nemesis> chosen = new ArrayList<>();
    private final List<PlannedFault> plannedFaults = new ArrayList<>();
    private final long restartMax;
    private final List<Downtime> downtimes = new ArrayList<>();
    private final SplittableRandom end;
    private final List<Integer> givingUp;
    private final int planned;
    // The nodes that must work after the faults have ended.
    private final List<SimNode> healthyNodes = new ArrayList<>();
    private boolean active = true;

    /**
     * Chooses a random subset of the fault kinds for one simulation, and plans when each fault is injected. Faults that
     * corrupt or erase stored data are chosen only if {@code destroysDisks} is true.
     */
    public Swarm(SimWorld world, Schedule schedule, boolean destroysDisks) {
        this.world = world;
        this.schedule = schedule;
        this.random = world.random();
        this.restartMax = Nemesis.duration(random, 10_000, 20_000_000);
        for (int i = 0; i < world.nodes().size(); i++) {
            downtimes.add(new Downtime(random.split()));
        }
        this.end = random.split();
        List<Nemesis> all = List.of(
                new Kill(),
                new PowerLoss(),
                new DiskCrash(),
                new FailpointCrash(),
                new ForceFails(),
                new DiskStall(),
                new DiskFull(),
                new Pause(),
                new Partition(),
                new UnreliableNetwork(random.split()),
                new SlowLink(),
                new Clog(),
                new Reset(),
                new ShortWrite(),
                new ReadFails(),
                new SlowDisk(),
                new SlowApply(),
                new BitFlips(),
                new Misdirection(),
                new BadSector(),
                new DataLoss());
        for (Nemesis each : all) {
            boolean destroys = each instanceof BitFlips
                    || each instanceof Misdirection
                    || each instanceof BadSector
                    || each instanceof DataLoss;
            if (random.nextInt(3) == 0 && (destroysDisks || !destroys)) {
                plan(each);
            }
        }
        clocks();
        if (random.nextInt(3) == 0) {
            plan(new ClockJump());
        }
        plannedFaults.sort(Comparator.comparingLong(PlannedFault::time));
        plannedFaults.forEach(this::await);
        givingUp = world.nodes().stream().map(_ -> schedule.next()).toList();
        planned = schedule.next();
        restartDownNodes();
    }

    private void plan(Nemesis nemesis) {
        chosen.add(nemesis);
        long meanInterval = Nemesis.duration(random, 150_000, 10_000_000);
        SplittableRandom own = random.split();
        nemesis.preparation(world, own.split())
                .ifPresent(harm -> schedule.fire(world, schedule.next(), nemesis.name(), harm));
        long time = 1 + own.nextLong(2 * meanInterval);
        while (time < LONGEST_MICROS) {
            plannedFaults.add(new PlannedFault(time, nemesis, own.split()));
            time += 1 + own.nextLong(2 * meanInterval);
        }
    }

    private void clocks() {
        if (random.nextInt(3) == 0) {
            for (SimNode node : world.nodes()) {
                int permille = 900 + random.nextInt(201);
                schedule.fire(world, schedule.next(), "clock rate", () -> {
                    world.note(node, "clock at " + permille + " permille");
                    node.clock().rate(permille);
                });
            }
        }
        if (random.nextInt(3) == 0) {
            for (SimNode node : world.nodes()) {
                long millis = random.nextLong(7_200_000) - 3_600_000;
                schedule.fire(world, schedule.next(), "wall clock", () -> {
                    world.note(node, "wall clock off by " + millis + " ms");
                    node.clock().wall(millis);
                });
            }
        }
    }

    private void await(PlannedFault strike) {
        int number = schedule.next();
        Nemesis nemesis = strike.nemesis;
        world.scheduler().at(strike.time, () -> {
            if (active) {
                schedule.fire(world, number, nemesis.name(), () -> {
                    boolean harmed = nemesis.strike(world, strike.random);
                    world.counts().add("nemesis: " + nemesis.name(), harmed ? 1 : 0);
                });
            }
        });
    }

    /** Periodically restarts the nodes that are down, each after its own random delay. */
    private void restartDownNodes() {
        long now = world.scheduler().now();
        for (SimNode node : active ? world.nodes() : healthyNodes) {
            Downtime down = downtimes.get(node.index());
            if (node.running()) {
                down.noticed = false;
            } else if (!down.noticed) {
                down.noticed = true;
                down.over = false;
                down.times++;
                // An earlier disk fault may stop a node even after healing.
                long wait = Nemesis.duration(down.random, 1_000, restartMax);
                down.until = now + (active ? wait : Math.min(wait, REFUSED_MICROS));
            } else if (now >= down.until) {
                restart(node, down);
                down.until = now + REFUSED_MICROS;
            }
        }
        world.scheduler().after(POLL_MICROS, this::restartDownNodes);
    }

    /**
     * Restarts a node that is down. During fault injection, each restart is a numbered step of the fault schedule. A
     * failed simulation can be rerun with some steps disabled, to find the steps that cause the failure. If this
     * restart is disabled, the node stays down until fault injection ends.
     */
    private void restart(SimNode node, Downtime down) {
        if (!active || down.over) {
            node.start();
        } else {
            int number = planned + (down.times - 1) * world.nodes().size() + node.index();
            down.over = schedule.fire(world, number, "restart", () -> {
                world.trace().mention(node.index());
                node.start();
            });
        }
    }

    /**
     * Ends fault injection, then restarts and reconnects a random majority of the nodes. Only nodes with uncorrupted
     * disks are chosen. The other nodes stay down or isolated.
     *
     * <p>A wiped node can rejoin only if the other nodes form a majority. If such a node is still waiting to rejoin,
     * all nodes with uncorrupted disks are therefore restored.
     *
     * @param all whether to restore all nodes, for example because the current voters are unknown
     * @return the nodes that must work from now on
     */
    public List<SimNode> heal(boolean all) {
        active = false;
        world.calm();
        world.network().heal();
        world.network().weather(Weather.FAIR);
        List<SimNode> rest = new ArrayList<>(world.nodes());
        int size = rest.size();
        List<SimNode> able = new ArrayList<>(world.atlas().intact(rest));
        boolean allNodes = all || world.atlas().misses(rest);
        int wanted = end.nextBoolean() || allNodes ? size : size / 2 + 1 + end.nextInt(size - size / 2);
        while (healthyNodes.size() < wanted && !able.isEmpty()) {
            healthyNodes.add(able.remove(end.nextInt(able.size())));
        }
        rest.removeAll(healthyNodes);
        for (SimNode node : rest) {
            boolean dead = end.nextBoolean();
            boolean left = !schedule.fire(world, givingUp.get(node.index()), "given up", () -> giveUp(node, dead));
            if (left && world.atlas().isDestroyed(node)) {
                // This node cannot be repaired, so it must not lead the checked nodes.
                giveUp(node, dead);
            } else if (left) {
                healthyNodes.add(node);
            }
        }
        for (SimNode node : healthyNodes) {
            node.disarm();
            node.stallDisk(0);
            node.resume();
            node.start();
        }
        return healthyNodes;
    }

    /**
     * Stops or isolates a random minority of the nodes, possibly none, for the rest of the simulation. Call this only
     * after all nodes have become voters again and caught up.
     *
     * @return the remaining nodes, which must keep the cluster available
     */
    public List<SimNode> leaveSome() {
        int size = healthyNodes.size();
        int left = end.nextInt(size - size / 2);
        for (int i = 0; i < left; i++) {
            SimNode node = healthyNodes.get(end.nextInt(healthyNodes.size()));
            boolean dead = end.nextBoolean();
            if (schedule.fire(world, givingUp.get(node.index()), "given up", () -> giveUp(node, dead))) {
                healthyNodes.remove(node);
            }
        }
        return healthyNodes;
    }

    private void giveUp(SimNode node, boolean dead) {
        world.note(node, dead ? "stays dead" : "stays cut off");
        world.counts().add("nodes that nobody healed");
        if (dead) {
            node.crash(SimDisk.Loss.ALL);
        } else {
            node.disarm();
            for (SimNode other : world.nodes()) {
                world.network().cut(node.index(), other.index());
                world.network().cut(other.index(), node.index());
            }
        }
    }

    /**
     * Returns the names of the fault kinds chosen for this simulation, and the maximum delay before a crashed node
     * restarts.
     */
    @Override
    public String toString() {
        return chosen.stream().map(Nemesis::name).toList() + " restart within " + restartMax / 1_000 + " ms";
    }
}
