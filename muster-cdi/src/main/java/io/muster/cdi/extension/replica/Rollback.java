package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** The encoded state of the beans that one {@code @Write(rollback = true)} can change. Confined to the applier. */
final class Rollback {
    private final ReplicaInstances instances;
    private final Map<String, BeanState> states;
    private final Map<BeanState, byte[]> saved = new LinkedHashMap<>();

    Rollback(ReplicaInstances instances, Map<String, BeanState> states) {
        this.instances = instances;
        this.states = states;
    }

    /** Saves a bean, unless it is saved already, and the replicated beans that it can call directly. */
    void include(ReplicatedBean<?> bean) {
        BeanState state = Objects.requireNonNull(states.get(bean.name()));
        if (saved.containsKey(state)) {
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        state.write(out);
        out.flush();
        saved.put(state, bytes.toByteArray());
        instances.injectedInto(bean).forEach(this::include);
    }

    /** Restores the saved beans. An exception from here halts the replica, whose state is then undefined. */
    void restore() {
        saved.forEach((state, bytes) -> {
            state.reset();
            state.read(new Unpacker(bytes));
        });
    }
}
