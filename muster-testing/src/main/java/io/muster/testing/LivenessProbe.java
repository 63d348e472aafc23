package io.muster.testing;

import io.muster.MusterNode;
import io.muster.status.ProbeRules;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The liveness probe of Kubernetes for simulated nodes. It kills and restarts a process that has halted, or has a stuck
 * thread, at three checks in a row.
 */
public final class LivenessProbe {
    private static final int FAILURE_THRESHOLD = 3;

    private record Instance(int machine, int incarnation) {}

    private final SimNodes sim;
    private final Map<Instance, Integer> failures = new HashMap<>();

    /**
     * Creates a probe that acts only in {@link #check}.
     *
     * @param sim the nodes to watch
     */
    public LivenessProbe(SimNodes sim) {
        this.sim = sim;
    }

    /**
     * Checks each running node once, unless it is paused. Call this on the test's thread, once in each period of the
     * probe.
     *
     * @return the ids of the nodes that this call has restarted
     */
    public List<String> check() {
        List<String> restarted = new ArrayList<>();
        for (SimNode machine : sim.world().nodes()) {
            Instance process = new Instance(machine.index(), machine.incarnation());
            if (!sim.isRunning(machine.name()) || machine.still() || isLive(sim.node(machine.name()))) {
                failures.remove(process);
            } else if (failures.merge(process, 1, Integer::sum) == FAILURE_THRESHOLD) {
                machine.crash(SimDisk.Loss.NONE);
                sim.restart(machine.name());
                restarted.add(machine.name());
            }
        }
        return restarted;
    }

    private static boolean isLive(MusterNode node) {
        return ProbeRules.notLive(node.glance(node.groups().getFirst()), node.config()) == null;
    }
}
