package io.muster.bench;

import io.muster.testing.SimCluster;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.util.Locale;

/**
 * Measures the speed of the simulator on one thread: five nodes, 100 writes per second sent through each in turn, and
 * all invariants checked. Prints simulated seconds per real second, including GC pauses. Usage: {@code java -cp ...
 * io.muster.bench.SimSpeed [SIMULATED_SECONDS]}.
 */
public final class SimSpeed {
    private static final int NODES = 5;
    private static final int WRITES_A_SECOND = 100;
    private static final int KEYS = 64;
    private static final int WARM_SECONDS = 600;

    private SimSpeed() {}

    /**
     * What was measured.
     *
     * @param seconds simulated seconds for each real second
     * @param work what happened meanwhile
     */
    public record Measure(double seconds, String work) {
        /** Returns the figure as one line. */
        public String text() {
            return String.format(
                    Locale.ROOT, "simulator: %.0f simulated seconds a second of one core (%s)", seconds, work);
        }
    }

    /**
     * Measures.
     *
     * @param warm simulated seconds before, for the compiler
     * @param seconds simulated seconds, 1 or more
     * @return how fast it was
     */
    public static Measure measure(int warm, int seconds) {
        SimCluster cluster = SimCluster.start(1, SimOptions.THREE_NODES.withNodes(NODES));
        Caller caller = cluster.caller();
        write(cluster, caller, warm);
        long events = cluster.world().scheduler().ran();
        long checks = cluster.world().checks();
        long frames = cluster.world().network().framesSent();
        long acknowledged = cluster.oracle().acknowledged();
        long started = System.nanoTime();
        write(cluster, caller, seconds);
        double took = Math.max(1, System.nanoTime() - started) / 1e9;
        long writes = cluster.oracle().acknowledged() - acknowledged;
        cluster.converge();
        return new Measure(
                seconds / took,
                String.format(
                        "%d nodes, %d simulated seconds, %d writes, %d frames, %d events, %d checks of invariants",
                        NODES,
                        seconds,
                        writes,
                        cluster.world().network().framesSent() - frames,
                        cluster.world().scheduler().ran() - events,
                        cluster.world().checks() - checks));
    }

    /**
     * Measures and prints.
     *
     * @param arguments simulated seconds, 1000 if not given
     */
    public static void main(String[] arguments) {
        int seconds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000;
        System.out.println(measure(WARM_SECONDS, seconds).text());
    }

    private static void write(SimCluster cluster, Caller caller, int seconds) {
        for (int i = 0; i < seconds * WRITES_A_SECOND; i++) {
            SimNode node = cluster.node(1 + i % NODES);
            caller.write(node, i % KEYS);
            cluster.run(1_000 / WRITES_A_SECOND);
        }
    }
}
