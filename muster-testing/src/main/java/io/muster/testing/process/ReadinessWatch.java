package io.muster.testing.process;

import io.muster.NoQuorumException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks that readiness is truthful: a ready node knows a leader with a quorum, so it must not refuse linearizable
 * reads for lack of one.
 *
 * <p>During a leader change, a node can be ready and then refuse a read. The check therefore fails only if the node was
 * ready before, between and after several consecutive refusals. Each refusal takes one election timeout, while a node
 * stays ready for one and a half timeouts after its last quorum contact. Other read failures, including timeouts, are
 * ignored because the machine may be slow.
 */
final class ReadinessWatch {
    /**
     * The minimum time between two readiness checks of a node, equal to the usual election timeout. If a service's
     * reads time out sooner, this interval keeps several checks from falling within one election.
     */
    static final Duration PACE = Duration.ofSeconds(3);

    private static final int REFUSALS = 3;

    private final String readPath;
    private final Duration pace;
    private final Progress progress;

    /**
     * Creates a watch that runs until the callers stop.
     *
     * @param readPath the HTTP path of a linearizable read
     * @param pace the minimum interval between probes
     */
    ReadinessWatch(String readPath, Duration pace, Progress progress) {
        this.readPath = readPath;
        this.pace = pace;
        this.progress = progress;
    }

    /** Checks the readiness of one node repeatedly, blocking until the run ends. */
    void watch(NodeProcess node) {
        int refusals = 0;
        while (progress.running()) {
            long begun = System.nanoTime();
            if (node.ready()) {
                Scene.demand(
                        refusals < REFUSALS,
                        "node " + node.id() + " reports that it is ready, but refused " + refusals
                                + " linearizable reads in a row because it knows no leader with a quorum");
                Answer answer = node.http().get(readPath);
                refusals = answer.field("code").equals(NoQuorumException.CODE) ? refusals + 1 : 0;
            } else {
                refusals = 0;
            }
            LockSupport.parkNanos(pace.toNanos() - (System.nanoTime() - begun));
        }
    }
}
