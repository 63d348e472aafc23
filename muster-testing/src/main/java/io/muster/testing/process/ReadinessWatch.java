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
     * The minimum time between two tests of whether a node that reports ready can serve a read. It equals the usual
     * election timeout. Without it, reads with a short timeout could fail several times during a single election.
     */
    static final Duration PACE = Duration.ofSeconds(3);

    private static final int REFUSALS = 3;

    private final String readPath;
    private final Duration pace;
    private final Progress progress;

    /**
     * Creates a check that nodes which report ready can really serve linearizable reads. The check runs until the
     * test's clients stop.
     *
     * @param readPath the HTTP path of a linearizable read
     * @param pace the minimum time between two checks of a node
     */
    ReadinessWatch(String readPath, Duration pace, Progress progress) {
        this.readPath = readPath;
        this.pace = pace;
        this.progress = progress;
    }

    /**
     * Keeps sending linearizable reads to a node whenever it reports ready, and blocks until the test's clients stop.
     * Fails if the node stays ready while it refuses several reads in a row for lack of a quorum.
     */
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
