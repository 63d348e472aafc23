package io.muster.node.env;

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

    /**
     * Records which of the named Raft groups belong to Muster's built-in services. The routine events of these groups
     * are summarized instead of being logged one by one.
     *
     * <p>The first group in the list is always logged in full, so that every membership change still appears in the
     * log.
     */
    void groups(List<String> names) {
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
        if (!services.contains(event.group())) {
            return event.toString();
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
}
