package io.muster.node.events;

import io.muster.ClusterEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats cluster events for logging at INFO. The groups of the built-in services have the same events at nearly the
 * same time, so they share one line when all are ready, and one when the first becomes unready. Not thread-safe.
 */
final class EventLines {
    /**
     * The event types that are not logged at INFO, because they are routine, are logged elsewhere, or contain
     * application text.
     */
    private static final Set<Class<?>> UNLOGGED = Set.of(
            ClusterEvent.SnapshotTaken.class,
            ClusterEvent.SnapshotFailed.class,
            ClusterEvent.SnapshotReceived.class,
            ClusterEvent.DiskLow.class,
            ClusterEvent.DiskRecovered.class,
            ClusterEvent.Custom.class);

    private final Set<String> ready = new HashSet<>();
    private Set<String> services = Set.of();
    /** The declared groups that have not been ready yet. Their first election is routine. */
    private final Set<String> starting = new HashSet<>();

    /**
     * Records which of the named Raft groups belong to Muster's built-in services. The routine events of these groups
     * are summarized instead of being logged one by one.
     *
     * <p>The first group in the list is always logged in full, so that every membership change still appears in the
     * log.
     */
    void groups(List<String> names) {
        starting.addAll(names);
        services = names.stream()
                .skip(1)
                .filter(name -> name.startsWith("muster-"))
                .collect(Collectors.toSet());
    }

    /** Returns the log message for an event, or null if the event is not logged at INFO. */
    @Nullable
    String of(ClusterEvent event) {
        if (UNLOGGED.contains(event.getClass())) {
            return null;
        }
        if (event instanceof ClusterEvent.NodeReady) {
            starting.remove(event.group());
        }
        if (!services.contains(event.group())) {
            return starting.contains(event.group()) && isPartOfStart(event) ? null : line(event);
        }
        boolean allReady = ready.size() == services.size();
        return switch (event) {
            case ClusterEvent.NodeReady up ->
                ready.add(up.group()) && ready.size() == services.size()
                        ? "all " + services.size() + " groups of the services are ready"
                        : null;
            case ClusterEvent.NodeNotReady down ->
                ready.remove(down.group()) && allReady
                        ? "the groups of the services are not all ready; the first is " + down.group() + ": "
                                + down.reason()
                        : null;
            case ClusterEvent.StorageFailed failed -> failed.toString();
            case ClusterEvent.ApplyHalted halted -> halted.toString();
            case ClusterEvent.Diverged diverged -> diverged.toString();
            default -> null;
        };
    }

    private static boolean isPartOfStart(ClusterEvent event) {
        return event instanceof ClusterEvent.MemberJoined
                || event instanceof ClusterEvent.MemberSuspected
                || event instanceof ClusterEvent.MemberUpdated
                || event instanceof ClusterEvent.QuorumRegained
                || event instanceof ClusterEvent.NodeBegun
                || event instanceof ClusterEvent.LeadershipAcquired;
    }

    /** Ends the sentence with the event's name, by which listeners and searches of the log know it. */
    private static String line(ClusterEvent event) {
        String sentence = sentence(event);
        return sentence == null
                ? event.toString()
                : sentence + " (" + event.getClass().getSimpleName() + ", term=" + event.term() + ", node="
                        + event.node() + ")";
    }

    private static @Nullable String sentence(ClusterEvent event) {
        String node = "node " + event.node();
        String group = "group " + event.group();
        return switch (event) {
            case ClusterEvent.LeaderElected _ -> node + " leads " + group;
            case ClusterEvent.LeadershipAcquired _ -> node + " has committed its first entry as the leader of " + group;
            case ClusterEvent.LeadershipLost _ -> node + " no longer leads " + group;
            case ClusterEvent.MemberJoined _ -> node + " of " + group + " is reachable";
            case ClusterEvent.MemberSuspected _ -> node + " of " + group + " does not answer";
            case ClusterEvent.MemberLeft _ -> node + " has left " + group;
            case ClusterEvent.QuorumLost _ -> node + " has lost the quorum of " + group;
            case ClusterEvent.QuorumRegained _ -> node + " has regained the quorum of " + group;
            case ClusterEvent.NodeReady _ -> node + " is ready for " + group;
            case ClusterEvent.NodeNotReady e -> node + " is not ready for " + group + ": " + e.reason();
            case ClusterEvent.ConfigurationChanged e ->
                group + " has the voters " + e.voters() + " and the learners " + e.learners();
            default -> null;
        };
    }
}
