package io.muster.node.state;

import io.muster.raft.Membership;
import io.muster.release.ReleaseLedger;
import io.muster.release.Trial;
import org.jspecify.annotations.Nullable;

/**
 * What the applier publishes about the releases of one group.
 *
 * @param members the members as of the last applied entry
 * @param runsActiveRelease whether this node applies commands; otherwise it is on standby
 * @param announced whether this process has applied the entry that announces its release, and therefore everything that
 *     earlier processes applied
 * @param confirmed whether it has also seen the end of every switch that began before that announcement
 * @param base the outcome of loading the base of the pending switch, or null
 * @param trial the outcome of this standby's last trial, or null
 * @param prepared the index of the last preparation whose precopy this standby has read
 * @param precopyFails whether this node's code has failed to use a precopy
 * @param missingKeys the least index of a snapshot with the idempotency keys that the loaded base lacks, or 0
 */
public record ReleaseView(
        ReleaseLedger ledger,
        Membership members,
        boolean runsActiveRelease,
        boolean announced,
        boolean confirmed,
        @Nullable Trial base,
        @Nullable Trial trial,
        long prepared,
        boolean precopyFails,
        long missingKeys) {

    static final ReleaseView INITIAL =
            new ReleaseView(ReleaseLedger.EMPTY, Membership.NONE, true, false, false, null, null, 0, false, 0);
}
