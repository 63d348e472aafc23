package io.muster.node.loop;

import io.muster.apply.NodeClock;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.NodeSessions;
import io.muster.node.call.WriteGate;
import io.muster.node.clock.GroupTimes;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.write.CommandCompatibility;
import io.muster.node.write.HeapAdmission;
import io.muster.node.write.KeyAdmission;
import io.muster.node.write.MemberSchemas;
import io.muster.node.write.SecretRenewal;
import io.muster.node.write.SessionOpener;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The dependencies that one group's components share. */
public record GroupContext(
        int id,
        String name,
        GroupStateMachine state,
        NodeSessions sessions,
        GroupLifetime lifetime,
        NodePorts node,
        NodeEnvironment environment) {
    /**
     * Creates this group's {@code CommandCompatibility}, which refuses a command if some member runs a software version
     * that cannot apply it.
     */
    CommandCompatibility compatibility(LongSupplier term, @Nullable MemberSchemas schemas) {
        ApplyGate applyGate = state.gate();
        return new CommandCompatibility(
                        node,
                        state.handler(),
                        state instanceof WriteGate gate ? gate : WriteGate.OPEN,
                        schemas,
                        applyGate == null ? null : applyGate.repeats(),
                        new KeyAdmission(
                                        state::keys,
                                        node.metrics().keyBudget(),
                                        KeyAdmission.WEIGHT_MAX,
                                        () -> Math.max(
                                                node.peerAdmission()
                                                        .clockGuard()
                                                        .clock()
                                                        .millis(),
                                                state.state().logMillis()),
                                        () -> state.term() >= term.getAsLong()))
                .caughtUpWhen(() -> state.term() >= term.getAsLong())
                .within(new HeapAdmission(name, state.handler(), node.metrics().heapBudget(), environment::nanoTime))
                .deferringWith(state::refusalInDispute)
                .rollingOutWhen(() -> {
                    DivergenceDetector detector = state.detector();
                    return detector != null && detector.isRollingOut();
                })
                .renewing(
                        isService()
                                ? null
                                : new SecretRenewal(
                                        state::state,
                                        term,
                                        environment.random(),
                                        node.config().limits().commandSize()));
    }

    /** Returns the time with which a leader stamps an entry. */
    long leaderMillis(GroupTimes groupTimes) {
        long millis = node.peerAdmission().clockGuard().millis();
        return isService() ? groupTimes.ofServices(millis) : millis;
    }

    /** Reports this group's log time to the shared {@code GroupTimes}. */
    void followLogTime(GroupTimes groupTimes) {
        if (isService()) {
            groupTimes.followService(state.state().logMillis());
        } else {
            groupTimes.followApplication(name, state.state().logMillis());
        }
    }

    /** Returns whether the next write sets the group's log time back to the clock, as an operator has asked. */
    boolean setsTimeBack(GroupTimes groupTimes) {
        return groupTimes.maySetBack(name, state.state().logMillis())
                && Math.abs(node.peerAdmission().clockGuard().skewMillis()) < NodeClock.WRONG_MILLIS;
    }

    boolean isService() {
        return name.startsWith("muster-");
    }

    SessionOpener sessionOpener(LongSupplier knownCommit) {
        return new SessionOpener(id, sessions, node.config().sessions().timeout(), knownCommit, environment);
    }
}
