package io.muster.node.release;

import java.util.List;

/**
 * An operator's acceptance of what a forced replay loses. It covers exactly the list that this process has shown last,
 * so an earlier acceptance of anything else never counts. Thread-safe.
 */
final class ReplayConsent {
    private record Losses(long seal, List<String> findings) {}

    private Losses listed = new Losses(0, List.of());
    private Losses accepted = listed;

    synchronized void onListed(long seal, List<String> losses) {
        listed = new Losses(seal, losses);
    }

    /** Accepts the listed losses. Returns false if none are listed for the switch. */
    synchronized boolean accept(long seal) {
        accepted = listed;
        return listed.seal == seal && !listed.findings.isEmpty();
    }

    synchronized boolean covers(long seal, List<String> losses) {
        return losses.isEmpty() || accepted.equals(new Losses(seal, losses));
    }
}
