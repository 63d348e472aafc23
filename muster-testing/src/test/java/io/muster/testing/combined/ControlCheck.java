package io.muster.testing.combined;

import io.muster.Administration;
import io.muster.Member;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The oracle of the rule that members and leaders can be changed while a group waits at a write. */
final class ControlCheck {
    private final CombinedRun run;
    private final Cluster cluster;
    private final Dice dice;
    private BooleanSupplier busy = () -> false;
    private boolean checked;
    // The member that must become a voter again.
    private String demoted;
    private int promotions;

    ControlCheck(CombinedRun run, Dice dice) {
        this.run = run;
        this.cluster = run.cluster;
        this.dice = dice;
    }

    void beginRound() {
        checked = false;
        promotions = 0;
    }

    /** Returns whether the operator must wait. It does not wait for the repetitions of a promotion. */
    boolean isBusy() {
        return promotions <= 1 && (busy.getAsBoolean() || demoted != null);
    }

    /** Begins one change in each round, if there is one that a serving group would accept. Returns whether it has. */
    boolean begin() {
        String leader = cluster.leader();
        if (checked || leader == null || run.plan.hasLostData() || run.agenda.now() - cluster.probedAt() < 5_000) {
            return false;
        }
        checked = true;
        List<Member> members = cluster.status(leader).members();
        List<String> followers = members.stream()
                .map(Member::id)
                .filter(id -> !id.equals(leader) && cluster.replicas().contains(id))
                // A node does not know that it is on standby until it has applied the log.
                .filter(id -> cluster.ledger(id).build() == run.monitor.activeBuild())
                .filter(id -> !needsDisputedSnapshot(id, leader))
                .toList();
        String absent = cluster.absent();
        if (followers.isEmpty() || !members.stream().allMatch(Member::voter)) {
            return false;
        }
        String other = dice.any(followers);
        if (absent != null && run.setup.isTemporary(absent)) {
            change("remove " + absent, admin -> admin.remove(absent, Operator.TIMEOUT));
        } else if (absent == null && followers.size() >= 2 && !run.setup.isTemporary(other) && dice.oneIn(2)) {
            demoted = other;
            change("demote " + other, admin -> admin.demote(other, Operator.TIMEOUT));
        } else if (cluster.ledger(leader).build() != run.monitor.activeBuild() || !run.rollout.isDone()) {
            // The target of a transfer must run the release that is active next.
            return false;
        } else {
            change("transfer to " + other, admin -> admin.transfer(Cluster.GROUP, other, Operator.TIMEOUT));
        }
        return true;
    }

    /** Such a member cannot get the log, so a serving group would not let it vote or lead either. */
    private boolean needsDisputedSnapshot(String id, String leader) {
        return cluster.status(id).lastIndex() < cluster.status(leader).snapshotIndex()
                && run.monitor.advice().getOrDefault(leader, "").contains(Monitor.DIFFERENCE);
    }

    void check() {
        String id = demoted;
        if (id != null && !busy.getAsBoolean() && run.plan.isIdle() && cluster.leader() != null) {
            promotions++;
            change("promote " + id, admin -> admin.promote(id, Operator.TIMEOUT), () -> demoted = null);
        }
    }

    private void change(String name, Consumer<Administration> command) {
        change(name, command, () -> {});
    }

    private void change(String name, Consumer<Administration> command, Runnable onSuccess) {
        long began = run.agenda.now();
        run.coverage.count("changes while a group waits");
        busy = cluster.command(cluster.leader(), name, command, failure -> {
            if (failure == null) {
                onSuccess.run();
            } else if (Math.max(cluster.disturbedAt(), cluster.probedAt()) < began - 1_000) {
                run.timeline.fail("control waits for an applier", name + ": " + failure.getMessage());
            }
        });
    }
}
