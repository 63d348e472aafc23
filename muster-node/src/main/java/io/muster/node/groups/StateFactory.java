package io.muster.node.groups;

import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.apply.ReplicatedState;
import io.muster.apply.handler.HandlerTraits;
import io.muster.config.RuntimeKeys;
import io.muster.node.call.LoopEvent;
import io.muster.node.client.Watches;
import io.muster.node.divergence.BuildsFile;
import io.muster.node.divergence.DiscardedValues;
import io.muster.node.divergence.DivergenceContext;
import io.muster.node.divergence.ReplicaBuilds;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.node.state.WitnessState;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.KeptSnapshots;
import io.muster.raft.EntryId;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseKey;
import io.muster.spi.CommandHandler;
import java.util.function.LongSupplier;

/** Creates the state of one group, with its gate and its comparison with the other replicas. */
public record StateFactory(NodeAccess node, BuildsFile builds, KeptSnapshots kept, ApplyGate.Recovery recovery) {
    private MusterConfig config() {
        return node.ports().config();
    }

    /** Creates a state. {@code leader} supplies the key of the group's leader, or 0 if it is unknown. */
    GroupStateMachine make(
            String name, int id, CommandHandler handler, Restored restored, Watches waiting, LongSupplier leader) {
        // A witness keeps the catalog's state, because it must know which groups exist.
        boolean stateless = config().membership().witness() && !name.equals(GroupIds.CATALOG_NAME);
        String unique = id < 0 ? name + ReplicatedState.SUFFIX + Integer.toHexString(id) : name;
        GroupStateMachine state =
                stateless ? new WitnessState(name) : replicaState(unique, id, handler, waiting, restored);
        if (!stateless && !config().client()) {
            open(name, id, state, restored.terms().last());
        }

        if (!stateless
                && !config().client()
                && id != GroupIds.CATALOG
                && node.environment().comparesReplicas()) {
            state.compareWithPeers(divergenceContext(name, id, handler, restored, leader));
        }
        traceApplies(name, state, restored.terms().lastIndex());
        return state;
    }

    private void traceApplies(String name, GroupStateMachine state, long replayed) {
        state.tracer()
                .traceWith(entry -> entry.index() <= replayed || name.equals(GroupIds.CATALOG_NAME)
                        ? null
                        : node.ports().metrics().telemetry().startWrite("muster.apply", name, entry));
    }

    /** Tells the handler where the stored log ends, and gives an application group its {@code ApplyGate}. */
    private void open(String name, int id, GroupStateMachine state, EntryId stored) {
        CommandHandler handler = state.handler();
        handler.opened(stored.index(), stored.term());
        if (!name.startsWith("muster-")
                && (HandlerTraits.of(handler).build() != null
                        || HandlerTraits.of(handler).code() != null)) {
            boolean unlimited = config().preset() == Preset.DEVELOPMENT;
            state.guardWith(ApplyGate.open(
                    stored,
                    handler,
                    node.environment()::nanoTime,
                    config().get(RuntimeKeys.APPLY_TIMEOUT)
                            .orElse(unlimited ? null : config().health().stuckAfter()),
                    gate -> recovery.open(name, id, gate)));
        }
    }

    private GroupStateMachine replicaState(
            String name, int id, CommandHandler handler, Watches waiting, Restored restored) {
        ApplicationCode code =
                id > 0 && !config().client() ? HandlerTraits.of(handler).code() : null;
        if (code == null) {
            return new GroupStateMachine(name, handler, waiting.notices());
        }
        LocalRelease release = new LocalRelease(code, ReleaseKey.of(config()).text(), node.environment()::nanoTime);
        return new ReleasedState(
                name, handler, waiting.notices(), release, restored.terms().last());
    }

    private DivergenceContext divergenceContext(
            String name, int id, CommandHandler handler, Restored restored, LongSupplier leader) {
        return new DivergenceContext(
                name,
                config(),
                (peer, payload) -> node.loop().events().offer(new LoopEvent.ToPeer(id, peer, payload)),
                node.events(),
                node.ports().metrics(),
                node.environment()::nanoTime,
                node.environment()::stopwatch,
                leader,
                history(id, handler, restored),
                HandlerTraits.of(handler).build() == null ? null : new DiscardedValues(name, id, kept),
                task -> node.host().system().start("muster-digest", task));
    }

    private ReplicaBuilds history(int id, CommandHandler handler, Restored restored) {
        if (Generation.hasEnded(restored)) {
            builds.forget(id);
        }
        ApplicationBuild build = HandlerTraits.of(handler).build();
        if (build == null) {
            return ReplicaBuilds.none();
        }
        SnapshotMark snapshot = restored.snapshot();
        return builds.of(id)
                .start(
                        build.fingerprint().getAsLong(),
                        snapshot == null ? 0 : snapshot.last().index(),
                        restored.terms().lastIndex());
    }
}
