package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.BeanMethod.ReadMethod;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the reads of a standby, and runs them on a replica. Immutable.
 *
 * <pre>
 * read = str bean name, str method id, bin arguments      the answer is that of {@link ResultCodec}
 * </pre>
 */
public final class RemoteReads {

    private record Key(String bean, String id) {}

    private record Target(ReplicatedBean<?> bean, ReadMethod method, ArgumentsCodec arguments) {}

    private final Object node;
    private final ReplicaInstances plain;
    private final Map<Key, Target> targets = new HashMap<>();

    RemoteReads(Object node, List<ReplicatedBean<?>> beans, ReplicaInstances plain) {
        this.node = node;
        this.plain = plain;
        for (ReplicatedBean<?> bean : beans) {
            for (BeanMethod method : bean.methods()) {
                if (method instanceof ReadMethod read && read.arguments() != null) {
                    targets.put(new Key(bean.name(), read.id()), new Target(bean, read, read.arguments()));
                }
            }
        }
    }

    /** Encodes a call, or returns null if an argument cannot be sent. */
    public static byte @Nullable [] encode(ReplicatedBean<?> bean, ReadMethod method, @Nullable Object[] arguments) {
        ArgumentsCodec codec = method.arguments();
        if (codec == null) {
            return null;
        }
        try {
            Packer out = new Packer();
            out.string(bean.name());
            out.string(method.id());
            out.binary(codec.encode(arguments));
            return out.toByteArray();
        } catch (NotEncodableException e) {
            return null;
        }
    }

    /** Runs a read under the shared lock, or returns null if this build would not give the caller what it asks for. */
    byte @Nullable [] run(byte[] read, Instant time) {
        Unpacker in = new Unpacker(read);
        Target target = targets.get(new Key(in.string(), in.string()));
        if (target == null) {
            return null;
        }
        try {
            @Nullable Object[] arguments;
            try (Losses losses = Losses.recordAlsoInJson()) {
                arguments = target.arguments.decode(in.binary());
                if (!losses.names().isEmpty()) {
                    return null;
                }
            }
            byte[] before = target.arguments.encodeInAnyOrder(arguments);
            byte[] result = invoke(target, arguments, time);
            // A read that fills its argument must run in the caller's process.
            return Arrays.equals(before, target.arguments.encodeInAnyOrder(arguments)) ? result : null;
        } catch (MalformedValueException | NotEncodableException e) {
            return null;
        }
    }

    private byte[] invoke(Target target, @Nullable Object[] arguments, Instant time) {
        try {
            return ResultCodec.value(
                    target.method,
                    new ReplicaScope(node, target.bean.group(), null, time)
                            .run(() -> target.method.invoker().invoke(plain.of(target.bean), arguments)));
        } catch (Throwable e) {
            return ResultCodec.failureOfRead(target.method, e);
        }
    }
}
