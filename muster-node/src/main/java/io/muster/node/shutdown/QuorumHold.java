package io.muster.node.shutdown;

import io.muster.Host;
import io.muster.codes.NodeCodes;
import io.muster.config.RuntimeKeys;
import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.membership.AdminRequest;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Role;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Keeps a stopping voter running while the nodes that stay need it for a quorum, for at most {@code
 * muster.shutdown.await-quorum}.
 *
 * <p>A StatefulSet with the parallel policy stops a second pod at once if its template changes during a rollout. Of
 * several stopping voters, those with the lower keys go first, so that they do not wait for each other.
 */
public final class QuorumHold {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final NodeComponents parts;
    private final StoppingPeers peers;
    private final Host host;
    private final long self;
    private final IdentityHashMap<LocalGroup, Integer> transfers = new IdentityHashMap<>();

    public QuorumHold(NodeComponents parts, StoppingPeers peers, Host host) {
        this.parts = parts;
        this.peers = peers;
        this.host = host;
        this.self = NodeKey.of(parts.config().node().id());
    }

    /** Returns when no group needs this node, at the deadline, or at an interrupt. */
    public void await() {
        Duration limit = parts.config().get(RuntimeKeys.SHUTDOWN_AWAIT_QUORUM);
        long deadline = host.nanoTime() + limit.toNanos();
        try {
            for (boolean first = true; deadline - host.nanoTime() > 0 && isNeeded(); first = false) {
                if (first) {
                    LOG.log(
                            Level.WARNING,
                            () -> NodeCodes.STOP_DELAYED + " node "
                                    + parts.config().node().id() + " delays its stop by up to "
                                    + limit.toSeconds()
                                    + " s, because another voter is down and the rest have no quorum without it");
                }
                parts.groups().values().forEach(this::transferLeadership);
                host.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Starts a leadership transfer if this node leads the group. A stopping leader refuses all writes, and this node
     * may have won an election since the transfers that began its stop. The voters are tried in turn, because one may
     * be stopping or a witness.
     */
    private void transferLeadership(LocalGroup group) {
        PublishedStatus seen = group.driver().published();
        List<Long> voters = otherReachedVoters(seen);
        if (seen.status().role() == Role.LEADER && seen.status().successor() == 0 && !voters.isEmpty()) {
            int attempt = transfers.merge(group, 1, Integer::sum);
            AdminRequest request = AdminRequest.leader(voters.get(attempt % voters.size()));
            // The next round repeats a request that is dropped or refused.
            var _ = parts.loop().offer(new LoopRequest.Run(() -> group.driver().ask(request, _ -> {})));
        }
    }

    private List<Long> otherReachedVoters(PublishedStatus seen) {
        return seen.status().membership().electorate().voters().keys().stream()
                .filter(key -> key != self && parts.view().reached(seen, key))
                .toList();
    }

    private boolean isNeeded() throws InterruptedException {
        if (parts.config().client() || parts.health().failure() != null) {
            return false;
        }
        List<String> others = parts.context().knownMembers().members().entrySet().stream()
                .filter(member -> member.getKey() != self)
                .map(member -> member.getValue().id())
                .toList();
        StoppingPeers.Answers answers = peers.askNow(others, host);
        return parts.groups().values().stream().anyMatch(group -> isNeeded(group, answers));
    }

    private boolean isNeeded(LocalGroup group, StoppingPeers.Answers answers) {
        Set<Long> stopping = answers.stopping();
        PublishedStatus seen = group.driver().published();
        var voters = seen.status().membership().electorate().voters();
        List<Long> reached = otherReachedVoters(seen);
        long staying = reached.stream()
                .filter(key -> !answers.silent().contains(key))
                .filter(key -> !stopping.contains(key) || key > self)
                .count();
        return voters.contains(self)
                && !stopping.containsAll(reached)
                && staying < voters.majority()
                && reached.size() + 1 >= voters.majority();
    }
}
