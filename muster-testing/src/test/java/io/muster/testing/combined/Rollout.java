package io.muster.testing.combined;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Brings the members to their wanted builds as a StatefulSet does: the highest first, and each when the one before it
 * is ready.
 */
final class Rollout {
    private final CombinedRun run;
    private final Cluster cluster;
    private final Dice dice;
    private final List<String> members;
    private final Map<String, Build> wanted = new HashMap<>();
    private Build target = Build.A;
    private boolean waitsForReadiness = true;
    // The member that was replaced last, until it is ready.
    private String current;
    // The member that runs the previous build for the operator.
    private String pinned;
    private int restarting;

    Rollout(CombinedRun run, Dice dice) {
        this.run = run;
        this.cluster = run.cluster;
        this.dice = dice;
        this.members = run.setup.memberIds().reversed();
    }

    /** Returns the build that all members run in the end. */
    Build target() {
        return target;
    }

    private Build wanted(String id) {
        return wanted.getOrDefault(id, target);
    }

    /** Begins to replace all members. That ends a canary. */
    void begin(Build build, boolean waits) {
        run.timeline.note("plan", "roll out " + build + (waits ? "" : " without waiting"));
        wanted.clear();
        target = build;
        waitsForReadiness = waits;
        check();
    }

    /** Begins to replace the highest members, until the next {@link #begin}. */
    void canary(Build build, int count) {
        run.timeline.note("plan", "canary of " + build + " on " + count);
        members.stream().limit(count).forEach(id -> wanted.put(id, build));
        waitsForReadiness = true;
        check();
    }

    /** Stops all members, and then starts them with a build. */
    void replaceAll(Build build) {
        run.timeline.note("plan", "stop all, and start " + build);
        reset(build);
        List<String> running = members.stream().filter(cluster::isUp).toList();
        List<String> left = new ArrayList<>(running);
        restarting += running.size();
        for (String id : running) {
            cluster.stop(id, () -> {
                restarting--;
                left.remove(id);
                if (left.isEmpty()) {
                    running.forEach(cluster::start);
                }
            });
        }
    }

    /** Ends any rollout, and installs a build for the next start of each member. */
    void reset(Build build) {
        wanted.clear();
        target = build;
        current = null;
        pinned = null;
        members.forEach(id -> cluster.install(id, build));
    }

    /** Runs a build on one member, and suspends the rollout until {@link #unpin}. */
    void pin(String id, Build build) {
        pinned = id;
        restart(id, build);
    }

    String pinned() {
        return pinned;
    }

    void unpin() {
        pinned = null;
    }

    /** Restarts a member in order. The rollout corrects its build later. */
    void restart(String id, Build build) {
        cluster.install(id, build);
        restarting++;
        cluster.stop(id, () -> {
            restarting--;
            cluster.start(id);
        });
    }

    /** Returns whether the active build runs nowhere, and most members still run one that fails its trial. */
    boolean isHeldByBrokenMajority() {
        List<String> running = members.stream().filter(cluster::isUp).toList();
        long broken = running.stream()
                .filter(id -> isOutdated(id)
                        && !Build.WORKING.contains(cluster.ledger(id).build()))
                .count();
        long present = members.stream()
                .filter(id -> cluster.isUp(id) || !run.setup.isTemporary(id))
                .count();
        return 2 * broken > present
                && running.stream().noneMatch(id -> cluster.ledger(id).build() == run.monitor.activeBuild());
    }

    boolean isRestarting() {
        return restarting > 0;
    }

    boolean isDone() {
        return restarting == 0 && pinned == null && members.stream().noneMatch(this::isOutdated);
    }

    private boolean isOutdated(String id) {
        return cluster.isUp(id) && cluster.ledger(id).build() != wanted(id);
    }

    void check() {
        if (restarting > 0 || pinned != null) {
            return;
        }
        members.stream().filter(id -> !cluster.isUp(id)).forEach(id -> cluster.install(id, wanted(id)));
        if (current != null && waitsForReadiness && !isOutdated(current) && !cluster.isReady(current)) {
            // A temporary member that has left will not become ready.
            if (cluster.isUp(current) || !run.setup.isTemporary(current)) {
                return;
            }
        }
        current = members.stream().filter(this::isOutdated).findFirst().orElse(null);
        if (current != null) {
            if (dice.oneIn(10) && !run.plan.isOrderly()) {
                cluster.kill(current, false);
            }
            restart(current, wanted(current));
        }
    }
}
