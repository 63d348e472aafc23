package io.muster.service.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.Member;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Raises a service group to the command level of its upgrade command, once all members support that level. The group
 * reaches any higher level only with the first command that needs it, so a version of Muster without that level can
 * read the state until then. This class is thread-safe.
 *
 * @param <C> the sealed type of the commands
 */
final class GroupUpgrader<C> {

    private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(500);

    private final ServiceGroup<C, ?> group;
    private final ServiceState<C, ?> state;
    private final C upgrade;
    private final MemberLevels levels;
    private final Driver driver;
    private final AtomicInteger reported = new AtomicInteger(1);
    private volatile long askAgainAt;
    private volatile boolean tried;

    GroupUpgrader(ServiceGroup<C, ?> group, ServiceState<C, ?> state, C upgrade) {
        this.group = group;
        this.state = state;
        this.upgrade = upgrade;
        this.levels = new MemberLevels(
                group.node(),
                state.kind(),
                state.newestLevel(),
                ServiceCodes.GROUP_LEVEL_HELD + " the " + state.kind());
        this.driver = new Driver(group.host(), group.group().name() + "-upgrade");
        this.askAgainAt = group.host().nanoTime();
    }

    /**
     * Starts the driver that tries the upgrade while this node leads the group, and returns the action that stops it.
     */
    Runnable start(@Nullable C newest) {
        if (group.onClient()) {
            return () -> {};
        }
        driver.start(() -> {
            if (reached()) {
                // Asks the members for their levels now. The remembered answers later admit the first command of a
                // higher level, even if a member with another Muster version is then down.
                if (state.appliedLevel() >= state.newestLevel()) {
                    driver.stop();
                } else if (levels.unconfirmed(members(), state.newestLevel(), MemberLevels.WAIT)
                        .isEmpty()) {
                    if (newest == null) {
                        driver.stop();
                    } else if (group.leadingTerm() > 0) {
                        MemberLevels.raise(group.group().name(), () -> group.callAtAnyLevel(newest, group.options()));
                    }
                }
            } else if (group.leadingTerm() > 0) {
                attempt(group.options());
            }
            return Driver.IDLE;
        });
        return driver::stop;
    }

    /**
     * Tries once to raise the level before this node's first write, so that a restored group applies it at the new
     * level.
     */
    void beforeWrite(WriteOptions options) {
        if (tried || reached()) {
            return;
        }
        // Reads linearizably, because the replica knows the level and the members only once it has caught up.
        if (currentLevel(options.timeout()) < state.levelOf(upgrade)) {
            if (group.onClient()) {
                awaitLeadersAttempt(options.timeout());
            } else {
                attempt(WriteOptions.of(options.timeout()));
            }
        }
        tried = true;
    }

    /** Waits briefly on a client for the leader, which tries the upgrade every second. */
    private void awaitLeadersAttempt(Duration timeout) {
        long deadline = Waits.deadline(group.host(), Waits.min(timeout, Driver.IDLE.multipliedBy(2)));
        while (!reached() && Waits.left(group.host(), deadline).isPositive()) {
            Waits.doneUninterruptibly(group.host(), new CompletableFuture<>(), MemberLevels.WAIT);
            currentLevel(timeout);
        }
    }

    int currentLevel(Duration timeout) {
        return group.onClient()
                ? ask(timeout)
                : group.group().read(Consistency.LINEARIZABLE, timeout, state::appliedLevel);
    }

    private int ask(Duration timeout) {
        return reported.accumulateAndGet(group.leader().level(timeout), Math::max);
    }

    /**
     * Returns the level that the leader has reported to this client. Asks again while it is below the upgrade's level.
     */
    int reportedLevel() {
        if (!reached() && !Waits.left(group.host(), askAgainAt).isPositive()) {
            group.leader().peekLevel().ifPresent(level -> reported.accumulateAndGet(level, Math::max));
            askAgainAt = Waits.deadline(group.host(), MemberLevels.WAIT);
        }
        return reported.get();
    }

    private int knownLevel() {
        return Math.max(state.appliedLevel(), reported.get());
    }

    /** Throws if a command would raise the group to a level that a member may not support. */
    void checkSupported(C command, WriteOptions options) {
        int needed = state.levelOf(command);
        if (needed <= Math.max(knownLevel(), state.levelOf(upgrade)) || needed <= currentLevel(options.timeout())) {
            return;
        }
        Optional<String> member = levels.unsupported(members(), needed);
        if (member.isPresent()) {
            // Waits and asks again, because the member may be starting.
            Waits.doneUninterruptibly(group.host(), new CompletableFuture<>(), ASK_AGAIN_AFTER);
            member = levels.unsupported(members(), needed);
        }
        if (member.isPresent()) {
            throw new ServiceException(
                    ServiceCodes.GROUP_LEVEL_TOO_LOW,
                    ServiceException.Reason.UNAVAILABLE,
                    "this operation of the " + state.kind() + " needs command level " + needed + ", but member '"
                            + member.get() + "' is absent or runs an older version: start or upgrade it, or remove it");
        }
    }

    private List<Member> members() {
        return group.node().glance(group.group().name()).members();
    }

    private boolean reached() {
        return knownLevel() >= state.levelOf(upgrade);
    }

    private void attempt(WriteOptions options) {
        ClusterStatus status = group.node().glance(group.group().name());
        // Does not wait for absent members after a recovery that has a number. The members were then chosen under a
        // Muster version that numbers its recoveries.
        if (Recoveries.numberOf(status.term()) > 0
                || levels.allConfirm(status.members(), state.levelOf(upgrade), MemberLevels.WAIT)) {
            MemberLevels.raise(status.group(), () -> group.callAtAnyLevel(upgrade, options));
        }
    }
}
