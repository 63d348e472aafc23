package io.muster.service.sharding.internal;

import io.muster.ApplyContext;
import io.muster.Member;
import io.muster.NotReadyException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.MemberLevels;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Raises the shards that this node leads to its command level, once all members support it. Thread-safe. */
final class ShardUpgrader {
    /** A rolling restart takes a while, and needs no warning. */
    private static final Duration WARN_AFTER = Duration.ofMinutes(10);

    /** See {@link ApplyContext#recovery()}. */
    private static final long FIRST_TIMED_RECOVERY = 1_000_000;

    private final Shards shards;
    private final MemberLevels levels;
    private final long warnAt;
    private final AtomicBoolean warned = new AtomicBoolean();

    ShardUpgrader(Shards shards) {
        this.shards = shards;
        this.levels = new MemberLevels(shards.node(), "shard", ShardState.LEVEL);
        this.warnAt = Waits.deadline(shards.node().host(), WARN_AFTER);
    }

    /** Upgrades the shard of a tenure if it can, tells the tenure its level, and records what that level needs. */
    void step(ShardTenure tenure) {
        if (tenure.level() < ShardState.LEVEL) {
            int current = shards.local(tenure.id(), ShardState::currentLevel);
            int next = current < ShardState.LEVEL ? reachable(tenure, current) : current;
            if (next > current) {
                upgrade(tenure.id(), next);
            }
            tenure.level(shards.local(tenure.id(), ShardState::currentLevel));
        }
        long window = shards.node().config().sessions().idempotencyWindow().toMillis();
        if (tenure.level() >= 2 && window > 0 && shards.local(tenure.id(), ShardState::keyWindow) != window) {
            shards.call(
                    tenure.id(),
                    new ShardCommand.SetKeyWindow(window),
                    shards.options().withForward(false));
        }
    }

    /** From level 2 on the shard's other work does not wait for the answers of the members. */
    private int reachable(ShardTenure tenure, int current) {
        boolean level2 = current >= 2 || excludesOldMembers(tenure) || allConfirm(2, MemberLevels.WAIT);
        if (level2 && allConfirm(ShardState.LEVEL, Duration.ZERO)) {
            return ShardState.LEVEL;
        }
        return level2 ? 2 : 1;
    }

    /** A node of command level 1 cannot join after such a recovery, so an absent member must not delay level 2. */
    private static boolean excludesOldMembers(ShardTenure tenure) {
        return tenure.level() < 2 && ApplyContext.recoveryOf(tenure.term()) >= FIRST_TIMED_RECOVERY;
    }

    private void upgrade(ShardId shard, int level) {
        try {
            shards.call(shard, new ShardCommand.Upgrade(level, shards.keepsResults()), shards.options());
        } catch (NotReadyException e) {
            // A member was downgraded after it had answered. The shard's other work must continue.
            Driver.LOG.log(Level.DEBUG, () -> shard.name() + " keeps its level: " + e.getMessage());
        }
    }

    /** All members count, because a shard may move to any of them, and all of them read its state. */
    private boolean allConfirm(int level, Duration wait) {
        List<Member> members = shards.node().glance(shards.clusterGroup()).members();
        Optional<String> unconfirmed = levels.unconfirmed(members, level, wait);
        if (unconfirmed.isPresent()
                && !Waits.left(shards.node().host(), warnAt).isPositive()
                && warned.compareAndSet(false, true)) {
            Driver.LOG.log(
                    Level.WARNING,
                    "MUSTER-0862 entities and workflows behave as in the previous release, because member '"
                            + unconfirmed.get() + "' is absent or has not been upgraded: upgrade it, or remove it");
        }
        return !members.isEmpty() && unconfirmed.isEmpty();
    }
}
