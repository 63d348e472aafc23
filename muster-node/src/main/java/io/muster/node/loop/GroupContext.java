package io.muster.node.loop;

import io.muster.apply.NodeClock;
import io.muster.apply.handler.HandlerTraits;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.NodeSessions;
import io.muster.node.call.WriteGate;
import io.muster.node.clock.GroupTimes;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.storage.GroupIds;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.write.CommandCompatibility;
import io.muster.node.write.EntryStamp;
import io.muster.node.write.HeapAdmission;
import io.muster.node.write.KeyAdmission;
import io.muster.node.write.MemberSchemas;
import io.muster.node.write.SecretRenewal;
import io.muster.node.write.SessionOpener;
import io.muster.node.write.WriteAdmission;
import io.muster.spi.CommandHandler;
import java.util.function.BooleanSupplier;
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
    /** The rules by which a leader admits a write, and marks its entry. */
    record WriteRules(WriteAdmission admission, EntryStamp stamp) {}

    /** Creates the rules of this group. {@code term} returns the replica's current term. */
    WriteRules writeRules(LongSupplier term, @Nullable MemberSchemas schemas) {
        CommandHandler handler = state.handler();
        WriteGate gate = state instanceof WriteGate released ? released : WriteGate.OPEN;
        BooleanSupplier caughtUp = () -> state.term() >= term.getAsLong();
        LongSupplier clock = () -> Math.max(
                node.peerAdmission().clockGuard().clock().millis(),
                state.state().logMillis());
        var keys = new KeyAdmission(state::keys, node.metrics().keyBudget(), KeyAdmission.WEIGHT_MAX, clock, caughtUp);
        var heap = new HeapAdmission(name, handler, node.metrics().heapBudget(), environment::nanoTime);
        var compatibility = new CommandCompatibility(node, handler, schemas, this::isRollingOut);
        int commandSize = node.config().limits().commandSize();
        SecretRenewal secrets =
                isService() ? null : new SecretRenewal(state::state, term, environment.random(), commandSize);
        return new WriteRules(
                WriteAdmission.of(state, gate, heap, keys, compatibility, caughtUp),
                new EntryStamp(
                        node.config(),
                        HandlerTraits.of(handler).work(),
                        gate,
                        keys,
                        state::state,
                        node.previousBuild(),
                        secrets));
    }

    private boolean isRollingOut() {
        DivergenceDetector detector = state.detector();
        return detector != null && detector.isRollingOut();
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

    /** Returns whether the catalog lets this group hold elections. */
    boolean mayElect() {
        return id == GroupIds.CATALOG || node.peerAdmission().catalog().mayElect();
    }

    SessionOpener sessionOpener(LongSupplier knownCommit) {
        return new SessionOpener(id, sessions, node.config().sessions().timeout(), knownCommit, environment);
    }
}
