package io.muster.testing.nemesis;

import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** One kind of simulated fault. It injects the fault on request and later removes a temporary fault on its own. */
public interface Nemesis {
    /** Returns the name of this kind of fault, as shown in the simulation's statistics and reports. */
    String name();

    /** Returns the setup that this fault needs before the simulated nodes start, or empty if it needs none. */
    default Optional<Runnable> preparation(SimWorld world, SplittableRandom random) {
        return Optional.empty();
    }

    /** Injects the fault once. Returns false if there was no suitable target. */
    boolean strike(SimWorld world, SplittableRandom random);

    /** Chooses a random node, running or not, as the target of a fault. The leader is the most likely choice. */
    static SimNode victim(SimWorld world, SplittableRandom random) {
        SimNode victim = choose(world, random);
        world.trace().mention(victim.index());
        return victim;
    }

    private static SimNode choose(SimWorld world, SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            List<SimNode> leaders =
                    world.nodes().stream().filter(SimNode::leads).toList();
            if (!leaders.isEmpty()) {
                return leaders.get(random.nextInt(leaders.size()));
            }
        }
        return world.node(random.nextInt(world.nodes().size()));
    }

    /**
     * Returns whether a fault may corrupt a node's disk now, and if so records the disk as corrupted. A disk that is
     * already corrupted always qualifies. An intact disk qualifies with a probability of 1 in 5, so that most nodes run
     * normally for a while first. At most a minority of the disks is ever corrupted.
     */
    static boolean mayDestroy(SimWorld world, SimNode node, SplittableRandom random) {
        boolean now = random.nextInt(5) == 0 || world.atlas().isDestroyed(node);
        return now && world.atlas().destroy(node);
    }

    /** Returns a roughly log-uniform random duration between the bounds, in microseconds. */
    static long duration(SplittableRandom random, long min, long max) {
        int doublings = 64 - Long.numberOfLeadingZeros(max / min);
        long low = min << random.nextInt(doublings);
        return Math.min(max, low + random.nextLong(low));
    }

    /**
     * Returns a random node index below {@code size} other than {@code from}, or {@code from} if there is only one
     * node.
     */
    static int other(int from, int size, SplittableRandom random) {
        return size == 1 ? from : (from + 1 + random.nextInt(size - 1)) % size;
    }
}
