package io.muster.service.sharding.internal;

import io.muster.codes.ServiceCodes;
import io.muster.platform.SecretSource;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.MemberLevels;
import io.muster.service.internal.Recoveries;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Raises the shards that this node leads to this build's command level, once all members support it. Thread-safe. */
final class ShardUpgrader {

    private final Shards shards;
    private final MemberLevels levels;
    private final Set<ShardId> awaited = ConcurrentHashMap.newKeySet();

    ShardUpgrader(Shards shards) {
        this.shards = shards;
        this.levels = new MemberLevels(
                shards.node(), "shard", ShardState.LEVEL, ServiceCodes.SHARD_LEVEL_HELD + " entities and workflows");
    }

    static ShardCommand.Upgrade command(Shards shards, int level) {
        Bytes secret = level < Levels.RUN_SECRETS
                ? null
                : Bytes.of(((SecretSource) shards.node().host().system()).newSecret());
        return new ShardCommand.Upgrade(level, shards.keepsResults(), secret);
    }

    /**
     * Waits for the upgrade of a shard if all members support it, as in the first moments of a cluster. Only this
     * node's first calls ask, so that an absent or older member does not delay the others.
     */
    void awaitIfDue(ShardId shard) {
        if (!awaited.contains(shard)) {
            if (shards.level(shard, ShardState.LEVEL) < ShardState.LEVEL && allConfirm(ShardState.LEVEL, Driver.IDLE)) {
                var unused = shards.awaitLevel(shard, ShardState.LEVEL);
            }
            awaited.add(shard);
        }
    }

    /**
     * Upgrades the shard of a tenure if possible, and tells the tenure its command level. From level 2 on, it also
     * stores this node's idempotency window in the shard.
     */
    void step(ShardTenure tenure) {
        if (tenure.level() < ShardState.LEVEL) {
            int current = shards.local(tenure.id(), ShardState::currentLevel);
            int next = current < ShardState.LEVEL ? reachable(tenure, current) : current;
            if (next > current) {
                var upgrade = command(shards, next);
                MemberLevels.raise(tenure.id().name(), () -> shards.call(tenure.id(), upgrade, shards.options()));
            }
            tenure.level(shards.local(tenure.id(), ShardState::currentLevel));
        }
        long window = shards.node().config().sessions().idempotencyWindow().toMillis();
        if (tenure.level() >= Levels.JOBS_AND_RETRIES
                && window > 0
                && shards.local(tenure.id(), ShardState::keyWindow) != window) {
            shards.call(
                    tenure.id(),
                    new ShardCommand.SetKeyWindow(window),
                    shards.options().withForward(false));
        }
        if (tenure.level() >= Levels.WORK_FROM_WRITES) {
            shards.space(tenure.id()).logLimit();
        }
    }

    /**
     * Returns the command level that all members support. Only the check for level 2 waits for their answers, so that
     * higher levels do not delay the shard's work.
     */
    private int reachable(ShardTenure tenure, int current) {
        boolean atJobsLevel = current >= Levels.JOBS_AND_RETRIES
                || excludesOldMembers(tenure)
                || allConfirm(Levels.JOBS_AND_RETRIES, MemberLevels.WAIT);
        if (!atJobsLevel) {
            return 1;
        }
        for (int level = ShardState.LEVEL; level > current && level >= Levels.EVICTION; level--) {
            if (allConfirm(level, Duration.ZERO)) {
                return level;
            }
        }
        return Levels.JOBS_AND_RETRIES;
    }

    /**
     * Returns whether a shard below level 2 has been recovered. A node of command level 1 cannot join after a recovery,
     * so an absent member must not delay level 2.
     */
    private static boolean excludesOldMembers(ShardTenure tenure) {
        return tenure.level() < Levels.JOBS_AND_RETRIES && Recoveries.numberOf(tenure.term()) > 0;
    }

    /**
     * Returns whether all members of the cluster support a level. All count, because a shard may move to any of them,
     * and all of them read its state.
     */
    private boolean allConfirm(int level, Duration wait) {
        return levels.allConfirm(shards.node().glance(shards.clusterGroup()).members(), level, wait);
    }
}
