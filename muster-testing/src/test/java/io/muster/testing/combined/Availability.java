package io.muster.testing.combined;

import io.muster.MusterException;
import java.util.HashMap;
import java.util.Map;

/** The oracle of the rule that a ready node serves calls. It keeps a write under way on each ready node. */
final class Availability {
    /** How long a node may stay ready without a success. That covers an election, a switch and a slow write. */
    private static final long LIMIT = 8_000;

    private static final long WRITE_INTERVAL = 1_500;

    private static final class Node {
        // Since when the node has been ready, the cluster undisturbed and no write through the node successful.
        private long unservedSince;
        private int failures;
        private String lastFailure;
        private long wroteAt;
        private long newestServed = -1;
    }

    private final CombinedRun run;
    private final Map<String, Node> nodes = new HashMap<>();

    Availability(CombinedRun run) {
        this.run = run;
        run.setup.all().forEach(id -> nodes.put(id, new Node()));
    }

    void onWriteBegun(String id) {
        nodes.get(id).wroteAt = run.agenda.now();
    }

    void onWriteEnded(String id, long began, MusterException failure) {
        Node node = nodes.get(id);
        if (failure == null) {
            node.newestServed = Math.max(node.newestServed, began);
            excuse(node);
        } else if (began >= node.unservedSince) {
            node.failures++;
            node.lastFailure = failure.getMessage();
        }
    }

    private void excuse(Node node) {
        node.unservedSince = run.agenda.now();
        node.failures = 0;
    }

    /** Returns whether a write through a node has succeeded that began at or after a time. */
    boolean hasServedSince(String id, long time) {
        return nodes.get(id).newestServed >= time;
    }

    void check(String id, boolean ready) {
        Node node = nodes.get(id);
        long now = run.agenda.now();
        boolean disturbed = Math.max(run.cluster.disturbedAt(), run.cluster.probedAt()) > node.unservedSince;
        if (!ready || disturbed || !run.cluster.isUnimpaired() || run.cluster.isAnyStopping()) {
            excuse(node);
        } else if (now - node.unservedSince > LIMIT && node.failures >= 3) {
            run.timeline.fail(
                    "a ready node serves no write",
                    id + " since " + node.unservedSince + " ms, last with " + node.lastFailure);
        } else if (now - node.wroteAt >= WRITE_INTERVAL) {
            run.callers.write(id);
        }
    }
}
