package io.muster.service.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.NotReadyException;
import io.muster.WriteOptions;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/**
 * Raises a service group to this build's command level, once all members support it. This class is thread-safe.
 *
 * @param <C> the sealed type of the commands
 */
final class GroupUpgrader<C> {
    /** A rolling restart takes a while, and needs no warning. */
    private static final Duration WARN_AFTER = Duration.ofMinutes(10);

    private final ServiceGroup<C, ?> group;
    private final ServiceState<C, ?> state;
    private final C upgrade;
    private final MemberLevels levels;
    private final Driver driver;
    private final long warnAt;
    private volatile boolean tried;
    private volatile boolean warned;

    GroupUpgrader(ServiceGroup<C, ?> group, ServiceState<C, ?> state, C upgrade) {
        this.group = group;
        this.state = state;
        this.upgrade = upgrade;
        this.levels = new MemberLevels(group.node(), state.kind(), state.newestLevel());
        this.driver = new Driver(group.host(), group.group().name() + "-upgrade");
        this.warnAt = Waits.deadline(group.host(), WARN_AFTER);
    }

    /** Starts the attempts of the leader, and returns the action that stops them. */
    Runnable start() {
        driver.start(() -> {
            if (reached()) {
                driver.stop();
            } else if (group.leadingTerm() > 0) {
                attempt(group.options());
            }
            return Driver.IDLE;
        });
        return driver::stop;
    }

    /** Makes one attempt before this node's first write, so that a restored group applies it at the new level. */
    void beforeWrite(WriteOptions options) {
        if (tried || reached()) {
            return;
        }
        // The replica knows the level and the members only when it has caught up.
        if (!group.group().read(Consistency.LINEARIZABLE, options.timeout(), this::reached)) {
            attempt(WriteOptions.of(options.timeout()));
        }
        tried = true;
    }

    private boolean reached() {
        return state.appliedLevel() >= state.newestLevel();
    }

    private void attempt(WriteOptions options) {
        ClusterStatus status = group.node().glance(group.group().name());
        // A release that numbers its recoveries has chosen the members, so an absent one is not waited for.
        if (Recoveries.numberOf(status.term()) == 0 && !allConfirm(status)) {
            return;
        }
        try {
            group.callAtAnyLevel(upgrade, options);
        } catch (NotReadyException e) {
            // The leader has met a member of an older release. The group's other work must continue.
            Driver.LOG.log(Level.DEBUG, () -> status.group() + " keeps its level: " + e.getMessage());
        }
    }

    private boolean allConfirm(ClusterStatus status) {
        Optional<String> unconfirmed = levels.unconfirmed(status.members());
        if (unconfirmed.isPresent()
                && !warned
                && !Waits.left(group.host(), warnAt).isPositive()) {
            warned = true;
            Driver.LOG.log(
                    Level.WARNING,
                    "MUSTER-0810 the " + state.kind() + " behave as in the previous release, because member '"
                            + unconfirmed.get() + "' is absent or has not been upgraded: upgrade it, or remove it");
        }
        return !status.members().isEmpty() && unconfirmed.isEmpty();
    }
}
