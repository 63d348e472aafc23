package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.LiveState;
import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The encoded state of the beans that one {@code @Write(rollback = true)} can change. Confined to the applier. */
final class Rollback {
    private final ReplicaInstances instances;
    private final Map<String, BeanState> states;
    private final Set<BeanState> included = new HashSet<>();
    private final List<ReplicatedBean<?>> owners = new ArrayList<>();
    private final List<Saved> saved = new ArrayList<>();

    /** Beans that were saved together, so that the objects they share stay shared. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Saved(List<BeanState> beans, byte[] bytes) {}

    Rollback(ReplicaInstances instances, Map<String, BeanState> states) {
        this.instances = instances;
        this.states = states;
    }

    /** Saves a bean, unless it is saved already, and the replicated beans that it can call directly. */
    void include(ReplicatedBean<?> bean) {
        List<BeanState> beans = new ArrayList<>();
        collect(bean, beans);
        if (beans.isEmpty()) {
            return;
        }
        LiveState.Survey survey =
                LiveState.forRollback(beans.stream().map(BeanState::fields).toList());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        beans.forEach(state -> state.write(out, survey));
        out.flush();
        included.addAll(beans);
        saved.add(new Saved(beans, bytes.toByteArray()));
    }

    private void collect(ReplicatedBean<?> bean, List<BeanState> beans) {
        BeanState state = Objects.requireNonNull(states.get(bean.name()));
        if (!included.contains(state) && !beans.contains(state)) {
            beans.add(state);
            owners.add(bean);
            instances.injectedInto(bean).forEach(other -> collect(other, beans));
        }
    }

    /** Restores the saved beans. An exception from here halts the replica, whose state is then undefined. */
    void restore() {
        for (Saved each : saved) {
            each.beans().forEach(BeanState::reset);
            Unpacker in = new Unpacker(each.bytes());
            each.beans().forEach(state -> state.read(in));
        }
        // A cache may hold what the write has put there, or objects that the restore has replaced.
        owners.forEach(instances::resetCaches);
    }
}
