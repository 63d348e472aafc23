package io.muster.testing.host;

import io.muster.raft.InvariantViolation;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Observes the replicas and calls of all groups on all machines of one simulation. */
public final class ClusterMonitor {
    private final Map<String, ReplicaComparison> groups = new TreeMap<>();
    private final Map<String, CallHistory> histories = new TreeMap<>();

    /** Creates a monitor for the replicas and client calls of one simulated cluster. */
    public ClusterMonitor() {}

    ReplicaComparison group(String name) {
        return groups.computeIfAbsent(name, ReplicaComparison::new);
    }

    CallHistory history(String name) {
        return histories.computeIfAbsent(name, group -> new CallHistory(group(group)));
    }

    /**
     * Returns a violation that describes how two replicas of a group differed after applying the same log, or null if
     * all replicas agree. If several groups have diverged, reports only the first.
     */
    public @Nullable InvariantViolation disagreement() {
        return groups.values().stream()
                .map(ReplicaComparison::found)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Checks the recorded client calls of each Raft group for linearizability. Returns a description of the first
     * violation, or null if there is none.
     *
     * @throws IllegalStateException if no call was answered: there is nothing to check
     */
    public @Nullable String contradiction() {
        if (histories.values().stream().mapToLong(CallHistory::answered).sum() == 0) {
            throw new IllegalStateException(
                    "no call to a replicated bean was answered: make some calls before checking them");
        }
        for (Map.Entry<String, CallHistory> history : histories.entrySet()) {
            String wrong = history.getValue().contradiction();
            if (wrong != null) {
                return "the calls of group " + history.getKey() + " are not linearizable: " + wrong;
            }
        }
        return null;
    }
}
