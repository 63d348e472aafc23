package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.FirstState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group's beans after their constructors and {@code @PostConstruct} methods.
 *
 * <pre>
 * first state = (str bean name, bin fields, bin parts), ... nil
 * </pre>
 *
 * @param active supplies the outline of the active release, or null if that is not known
 */
record BeanFirstState(
        List<ReplicatedBean<?>> beans,
        ReplicaInstances plain,
        Map<String, BeanState> states,
        Supplier<@Nullable CodeOutline> active)
        implements FirstState {
    @Override
    public boolean mayDiffer() {
        return beans.stream().anyMatch(plain::isSeeded);
    }

    @Override
    public void write(OutputStream to) {
        Packer out = new Packer(to);
        CodeOutline stored = active.get();
        for (ReplicatedBean<?> bean : beans) {
            if (stored == null || mayAddState(bean, stored)) {
                out.string(bean.name());
                Objects.requireNonNull(states.get(bean.name())).writeFirst(out);
            }
        }
        out.nil();
        out.flush();
    }

    /** An outline lists neither the parts of a {@code @Snapshot} method nor a second field with the same name. */
    private static boolean mayAddState(ReplicatedBean<?> bean, CodeOutline stored) {
        Set<String> places = bean.state().places(bean.name() + ".").keySet();
        return bean.own() != null
                || places.size() != bean.state().fields().size()
                || !places.stream().allMatch(stored.state()::has);
    }

    @Override
    public void supply(InputStream written, ApplicationCode.Load load) throws IOException {
        try {
            Unpacker in = new Unpacker(written);
            while (!in.nil()) {
                BeanState state = states.get(in.string());
                byte[] fields = in.binary();
                byte[] parts = in.binary();
                // A build that replays the log of another may lack the bean.
                if (state != null) {
                    state.useFirst(fields, parts);
                }
            }
            load.run();
        } finally {
            states.values().forEach(BeanState::useOwnFirst);
        }
    }
}
