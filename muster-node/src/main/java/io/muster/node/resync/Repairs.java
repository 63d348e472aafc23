package io.muster.node.resync;

import io.muster.codes.NodeCodes;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.divergence.Repair;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.SnapshotMark;
import io.muster.spi.Repeater;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Carries out the {@link Repair} of each group that has one, with a task that ends with the repair. Thread-safe. */
public final class Repairs {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration STALLED = Duration.ofSeconds(15);

    private final NodeAccess node;
    private final Set<Repair> running = ConcurrentHashMap.newKeySet();

    public Repairs(NodeAccess node) {
        this.node = node;
    }

    /** Starts the comparison or the repair that a group has requested, if any. */
    public void check(LocalGroup local) {
        DivergenceDetector detector = local.state().detector();
        if (detector != null && !detector.rounds().isIdle()) {
            Comparisons.step(new GroupAccess(local, node), detector);
        }
        Repair repair = detector == null ? null : detector.repair();
        if (detector != null && repair != null && running.add(repair)) {
            Task task = new Task(new GroupAccess(local, node), detector, repair);
            task.repeater.start(task::run);
        }
    }

    private final class Task {
        private final GroupAccess group;
        private final DivergenceDetector detector;
        private final Repair repair;
        private final Resync resync;
        private final Repeater repeater;
        private long restoring;

        Task(GroupAccess group, DivergenceDetector detector, Repair repair) {
            this.group = group;
            this.detector = detector;
            this.repair = repair;
            this.resync = new Resync(group);
            this.repeater = node.host().system().repeater("muster-repair-" + group.name());
        }

        Optional<Duration> run() {
            if (node.hasEnded() || !repair.equals(detector.repair())) {
                running.remove(repair);
                return Optional.empty();
            }
            try {
                step();
            } catch (RuntimeException e) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.DIVERGED + " a step of the repair of group " + group.name() + " failed",
                        e);
                return Optional.of(STALLED);
            }
            return Optional.of(POLL);
        }

        private void step() {
            // A standby keeps following the log, and needs only a new snapshot.
            boolean standby = group.state().standing().isStandby();
            long least = Math.max(
                    detector.undisputedFrom(), standby ? 0 : group.state().applied() + 1);
            SnapshotMark mark = group.newestSnapshot();
            if (mark == null || mark.last().index() < least) {
                resync.step(donors(), least, repeater::wake);
                repair.stalled((!standby || repair.isChosen()) && resync.idle().compareTo(STALLED) > 0);
            } else if (standby) {
                group.onApplier(() -> detector.onReplaced(mark.last().index()));
            } else if (mark.last().index() > restoring) {
                restoring = mark.last().index();
                group.resume(mark, false);
            }
        }

        /**
         * Returns the members to copy from. If all named donors have left or are on standby, returns all members whose
         * snapshots may be copied, because an undisputed state has then come from the named donors.
         */
        private List<Long> donors() {
            List<Long> named = repair.donors().stream()
                    .filter(key -> group.local().status().membership().member(key) != null
                            && !group.standingOf(key).isStandby())
                    .toList();
            return named.isEmpty() ? group.peers(ReplicaStanding::givesSnapshot) : named;
        }
    }
}
