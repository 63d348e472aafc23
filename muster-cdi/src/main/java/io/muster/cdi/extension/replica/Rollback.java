package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.type.Losses;
import io.muster.release.ChunkBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Saves and restores the beans that one {@code @Write(rollback = true)} affects. Confined to the applier. */
final class Rollback {
    private final ReplicaInstances instances;
    private final Map<String, BeanState> states;
    private final RollbackScopes scopes;
    private final List<ReplicatedBean<?>> owners = new ArrayList<>();
    private final List<Saved> saved = new ArrayList<>();

    /** Beans that were saved together, so that the objects they share stay shared. */
    private record Saved(List<BeanState> beans, ChunkBuffer bytes) {}

    Rollback(ReplicaInstances instances, Map<String, BeanState> states) {
        this.scopes = instances.rollbackScopes();
        this.instances = instances;
        this.states = states;
    }

    /** Saves the beans that a write of this bean concerns, unless they are saved already. */
    void include(ReplicatedBean<?> bean) {
        try {
            save(scopes.withHolders(bean));
        } catch (RuntimeException e) {
            // Save only the beans that the write can change. Versions up to shard level 4 may have run the write even
            // if another bean could not be saved, so a stored entry must still run.
            save(scopes.changedBy(bean));
        }
    }

    private void save(Set<ReplicatedBean<?>> scope) {
        List<ReplicatedBean<?>> added =
                scope.stream().filter(bean -> !owners.contains(bean)).toList();
        if (added.isEmpty()) {
            return;
        }
        List<BeanState> beans = added.stream()
                .map(bean -> Objects.requireNonNull(states.get(bean.name())))
                .toList();
        LiveState.Survey survey =
                LiveState.forRollback(beans.stream().map(BeanState::fields).toList());
        // One growing array would take up to three times the size of the state.
        ChunkBuffer bytes = new ChunkBuffer(64 << 10);
        Packer out = new Packer(bytes);
        beans.forEach(state -> state.write(out, survey));
        out.flush();
        owners.addAll(added);
        saved.add(new Saved(beans, bytes));
    }

    /** Restores the saved beans. An exception from here halts the replica, whose state is then undefined. */
    void restore() {
        for (Saved each : saved) {
            each.beans().forEach(BeanState::reset);
            Unpacker in = new Unpacker(ChunkBuffer.read(each.bytes().finish(), () -> {}));
            Losses.undo(() -> each.beans().forEach(state -> state.read(in)));
        }
        // A cache may hold what the write has put there, or objects that the restore has replaced.
        owners.forEach(instances::resetCaches);
    }
}
