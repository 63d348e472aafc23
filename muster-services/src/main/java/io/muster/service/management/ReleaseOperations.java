package io.muster.service.management;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Outcome;
import io.muster.codes.NodeCodes;
import io.muster.service.internal.operations.Operation;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shows the releases of the application, and ends the wait of a switch, through the management API. Each call throws
 * {@link ManagementException} if it fails. This class is thread-safe.
 *
 * <p>If the group argument is null, a call selects the only group in which it has something to do.
 *
 * @see ManagementClient#releaseOperations
 */
public final class ReleaseOperations {
    private static final Duration PROBE = Duration.ofSeconds(3);

    private final Endpoints endpoints;

    /**
     * The writes that a forced switch applies again with the code of the next release.
     *
     * @param group the name of the group
     * @param node the node that applies them
     * @param release the next release, which confirms the switch
     * @param writes the writes after that node's snapshot, ordered by name
     */
    public record Replay(String group, String node, String release, List<Write> writes) {
        /**
         * The calls of one write.
         *
         * @param name the name of the write, which may have a prefix; see {@link Administration#forceRelease}
         * @param calls the number of its calls
         */
        public record Write(String name, long calls) {}

        /** Creates an instance with an unmodifiable copy of {@code writes}. */
        public Replay {
            writes = List.copyOf(writes);
        }
    }

    ReleaseOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** {@return the status of each group that {@code muster.release} covers, ordered by name} */
    public List<Administration.ReleaseStatus> status() {
        return endpoints.list(Administration.ReleaseStatus.class, Operation.RELEASES.with());
    }

    /** Calls {@link Administration#switchRelease}. */
    public void switchRelease(@Nullable String group) {
        Administration.ReleaseStatus status = choose(group, each -> each.next() != null);
        holder(status).run(Operation.RELEASES_SWITCH.with(status.group()));
    }

    /** Calls {@link Administration#acceptLoss}; during a switch, on the node that {@link #force} chooses. */
    public void acceptLoss(@Nullable String group) {
        Administration.ReleaseStatus status = choose(
                group,
                each -> each.progress() != null || each.nodes().stream().anyMatch(node -> node.problem() != null));
        (status.progress() == null ? objector(status) : replayer(status))
                .run(Operation.RELEASES_ACCEPT_LOSS.with(status.group()));
    }

    /**
     * Lets the services discard the fields that are listed as problems, because no member runs the build that has
     * written them. A value loses such a field when it is next changed or processed. The consent ends when a node with
     * the field runs again.
     *
     * @return the fields, such as {@code Cart.channel}; empty if none is listed
     */
    public List<String> acceptFieldLoss() {
        return endpoints.list(String.class, Operation.RELEASES_ACCEPT_FIELD_LOSS.with());
    }

    /**
     * Calls {@link Administration#forceRelease} on a node of the next release, which must be at one of the addresses.
     * Of several, the one with the latest snapshot is chosen, because it applies the fewest writes again.
     *
     * @param confirmation null only to list the writes; otherwise {@link Replay#release} of that list
     */
    public Replay force(@Nullable String group, @Nullable String confirmation) {
        Administration.ReleaseStatus status = choose(group, each -> each.progress() != null);
        return replayer(status).value(Replay.class, Operation.RELEASES_FORCE.with(status.group(), confirmation));
    }

    /** Prefers a node whose trial has failed, because an earlier Muster logs only one consent for a release. */
    private Endpoints objector(Administration.ReleaseStatus status) {
        try {
            return find(status, "with a problem", node -> node.problem() != null);
        } catch (ManagementException unreachable) {
            return holder(status);
        }
    }

    private Endpoints replayer(Administration.ReleaseStatus status) {
        String next = status.next();
        return next == null
                ? holder(status)
                : find(status, "of the next release " + next, node -> next.equals(node.release()));
    }

    private Administration.ReleaseStatus choose(@Nullable String group, Predicate<Administration.ReleaseStatus> waits) {
        List<Administration.ReleaseStatus> named = status().stream()
                .filter(each -> group == null || each.group().equals(group))
                .toList();
        if (named.isEmpty()) {
            throw refused("muster.release covers " + (group == null ? "no group" : "no group named '" + group + "'"));
        }
        List<Administration.ReleaseStatus> waiting =
                named.stream().filter(waits).toList();
        if (waiting.size() > 1) {
            throw refused("several groups wait: name one of "
                    + waiting.stream().map(Administration.ReleaseStatus::group).toList());
        }
        // If none waits, the node refuses the call and says why.
        return (waiting.isEmpty() ? named : waiting).getFirst();
    }

    /** Returns the endpoint of a node that keeps state. The first address may be that of a witness. */
    private Endpoints holder(Administration.ReleaseStatus status) {
        return find(status, "that keeps state", _ -> true);
    }

    private Endpoints find(
            Administration.ReleaseStatus status, String kind, Predicate<Administration.ReleaseStatus.Node> wanted) {
        List<String> ids = status.nodes().stream()
                .filter(wanted)
                .map(Administration.ReleaseStatus.Node::id)
                .toList();
        URI best = null;
        long latest = -1;
        for (URI address : endpoints.addresses()) {
            long index = snapshotIndex(address, status.group(), ids);
            if (index > latest) {
                best = address;
                latest = index;
            }
        }
        if (best == null) {
            throw refused(
                    "no node " + kind + " answers at " + endpoints.addresses() + ": give the address of one of " + ids);
        }
        return endpoints.only(best);
    }

    /** Returns the group's snapshot index on the node at an address, or -1 unless one of {@code ids} answers there. */
    private long snapshotIndex(URI address, String group, List<String> ids) {
        try {
            return endpoints.only(address).within(PROBE).value(NodeInfo.class, Operation.NODE.with()).groups().stream()
                    .filter(each -> each.group().equals(group) && ids.contains(each.nodeId()))
                    .mapToLong(ClusterStatus::snapshotIndex)
                    .findFirst()
                    .orElse(-1);
        } catch (ManagementException down) {
            return -1;
        }
    }

    private static ManagementException refused(String text) {
        return new ManagementException(409, Outcome.DEFINITE, NodeCodes.RELEASE_COMMAND_REFUSED + " " + text);
    }
}
