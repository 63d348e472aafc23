package io.muster.service.management.internal;

import io.muster.Administration;
import io.muster.GroupException;
import io.muster.MusterNode;
import io.muster.release.Trial;
import io.muster.service.Services;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.ReleaseOperations.Replay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The routes that show the releases of the application, and let an operator complete a switch that waits. */
final class ReleaseRoutes {
    private final Services services;
    private final MusterNode node;
    private final PeerViews peers;

    ReleaseRoutes(Services services, PeerViews peers) {
        this.services = services;
        this.node = services.node();
        this.peers = peers;
    }

    List<Route> routes() {
        return List.of(
                Route.list(Operation.RELEASES, Administration.ReleaseStatus.class, _ -> statuses()),
                Route.change(
                        Operation.RELEASES_SWITCH,
                        in -> node.administration().switchRelease(ClusterRoutes.group(node, in), in.timeout())),
                Route.change(Operation.RELEASES_ACCEPT_LOSS, this::acceptLoss),
                Route.list(
                        Operation.RELEASES_ACCEPT_FIELD_LOSS,
                        String.class,
                        _ -> services.unwrap(Builds.class).acceptLoss()),
                Route.of(Operation.RELEASES_FORCE, Replay.class, this::force));
    }

    private void acceptLoss(Arguments in) {
        String group = ClusterRoutes.group(node, in);
        List<String> fields = node.administration().release(group).stream()
                .flatMap(status -> status.nodes().stream())
                .flatMap(member -> Stream.ofNullable(member.problem()))
                .flatMap(problem -> Trial.fieldsIn(problem).stream())
                .distinct()
                .toList();
        node.administration().acceptLoss(group, in.timeout());
        services.unwrap(Builds.class).acceptLossAfterSwitch(fields);
    }

    /** Returns the release status of each group, as the given node knows it. */
    static List<Administration.ReleaseStatus> local(MusterNode node) {
        List<Administration.ReleaseStatus> statuses = new ArrayList<>();
        for (String group : node.groups()) {
            try {
                node.administration().release(group).ifPresent(statuses::add);
            } catch (IllegalArgumentException | GroupException e) {
                // The group was deleted meanwhile.
            }
        }
        return statuses;
    }

    /**
     * Merges the release statuses of all members. Only a node of the new release knows that its switch waits for
     * approval, and a witness knows nothing.
     */
    private List<Administration.ReleaseStatus> statuses() {
        List<Administration.ReleaseStatus> own = local(node);
        if (own.isEmpty() && !node.config().membership().witness()) {
            return own;
        }
        Map<String, Administration.ReleaseStatus> byGroup = new TreeMap<>();
        own.forEach(status -> byGroup.put(status.group(), status));
        peers.releases()
                .forEach(status -> byGroup.merge(
                        status.group(),
                        status,
                        (known, other) -> known.warning() == null
                                        && other.warning() != null
                                        && other.openedIndex() >= known.openedIndex()
                                ? other
                                : known));
        return List.copyOf(byGroup.values());
    }

    private Replay force(Arguments in) {
        String group = ClusterRoutes.group(node, in);
        // Do a dry run first: it throws with the reason if no switch waits, or if this is the wrong node.
        Map<String, Long> writes = node.administration().forceRelease(group, true, in.timeout());
        String next = node.administration()
                .release(group)
                .map(Administration.ReleaseStatus::next)
                .orElseThrow(() -> new Rejection(409, "the switch has ended meanwhile"));
        Optional<String> confirmed = in.optional("confirm");
        if (confirmed.isPresent()) {
            if (!confirmed.get().equals(next)) {
                throw new Rejection(409, "the confirmation must be the next release, " + next);
            }
            writes = node.administration().forceRelease(group, false, in.timeout());
        }
        return new Replay(
                group,
                node.id(),
                next,
                writes.entrySet().stream()
                        .map(each -> new Replay.Write(each.getKey(), each.getValue()))
                        .toList());
    }
}
