package io.muster.codec.state;

import io.muster.LargeMap;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link SnapshotOut} and {@link SnapshotIn} for an application's {@code save} and {@code load}.
 *
 * <pre>
 *  parts   = part, part, ... nil
 *  part    = str name, int kind, content
 *
 *  0 value     value
 *  1 values    true, value, true, value, ... false
 *  2 entries   true, key, value, true, key, value, ... false
 * </pre>
 *
 * <p>Codecs are built on first use; the trial snapshot at startup builds those of all types that it writes.
 *
 * <p>In a {@link Frozen} state, only the immutable entries of a {@link LargeMap} are encoded later. Anything else may
 * be a lazy view with more elements than fit in memory, so it is encoded immediately.
 */
public final class Parts {
    private static final int VALUE = 0;
    private static final int VALUES = 1;
    private static final int ENTRIES = 2;

    private final String where;
    private final Codecs codecs;
    private final Map<Class<?>, TypeCodec<?>> known = new HashMap<>();

    /**
     * Creates the snapshot reader and writer of one state machine or bean; {@code where} names it in error messages.
     */
    public Parts(String where, Codecs codecs) {
        this.where = where;
        this.codecs = codecs;
    }

    /** Returns the cached codec of a class. It is synchronized because a snapshot may be written on another thread. */
    @SuppressWarnings("unchecked")
    private synchronized <T> TypeCodec<T> codec(Class<T> type) {
        return (TypeCodec<T>) known.computeIfAbsent(type, t -> codecs.of(t, where + ": " + t.getSimpleName()));
    }

    /** Writes the named parts of a snapshot by calling the application's {@code save} method. */
    public void write(Packer packer, Consumer<SnapshotOut> content) {
        packer.beExact();
        content.accept(new Out(packer));
        packer.nil();
    }

    /**
     * Reads the named parts of a snapshot by calling the application's {@code load} method.
     *
     * @throws IllegalStateException if it does not read exactly the stored parts
     */
    public void read(Unpacker unpacker, Consumer<SnapshotIn> content) {
        unpacker.beExact();
        In in = new In(unpacker);
        content.accept(in);
        if (in.next != null) {
            throw new IllegalStateException(where + ": load has left '" + in.next + "' unread");
        }
    }

    /** The {@link SnapshotOut} that is passed to the application's {@code save} method. */
    private final class Out implements SnapshotOut {
        private final Packer out;

        Out(Packer out) {
            this.out = out;
        }

        private void begin(String name, int kind) {
            out.string(name);
            out.integer(kind);
        }

        @Override
        public <T> void value(String name, Class<T> type, T value) {
            begin(name, VALUE);
            codec(type).write(out, Objects.requireNonNull(value, name));
        }

        @Override
        public <T> void values(String name, Class<T> type, Iterable<? extends T> values) {
            begin(name, VALUES);
            TypeCodec<T> codec = codec(type);
            for (T value : values) {
                out.bool(true);
                codec.write(out, Objects.requireNonNull(value, name));
            }
            out.bool(false);
        }

        @Override
        public <K, V> void entries(String name, Class<K> keys, Class<V> values, Map<? extends K, ? extends V> map) {
            begin(name, ENTRIES);
            TypeCodec<K> keyCodec = codec(keys);
            TypeCodec<V> valueCodec = codec(values);
            boolean constant = keyCodec.immutable() && valueCodec.immutable();
            if (map instanceof LargeMap<? extends K, ? extends V> large && constant && out.canWait(large.size())) {
                Map<? extends K, ? extends V> held = large.freeze();
                out.at(where + ": " + name);
                out.later(rest -> entries(rest, name, keyCodec, valueCodec, held));
            } else {
                entries(out, name, keyCodec, valueCodec, map);
            }
        }

        private static <K, V> void entries(
                Packer to, String name, TypeCodec<K> keys, TypeCodec<V> values, Map<? extends K, ? extends V> map) {
            for (Map.Entry<? extends K, ? extends V> entry : map.entrySet()) {
                to.bool(true);
                keys.write(to, Objects.requireNonNull(entry.getKey(), name));
                values.write(to, Objects.requireNonNull(entry.getValue(), name));
            }
            to.bool(false);
        }
    }

    /** The {@link SnapshotIn} that is passed to the application's {@code load} method. */
    private final class In implements SnapshotIn {
        private final Unpacker in;
        private @Nullable String next;

        In(Unpacker in) {
            this.in = in;
            advance();
        }

        private void advance() {
            next = in.nil() ? null : in.string();
        }

        private void begin(String name, int kind) {
            if (!name.equals(next)) {
                throw new IllegalStateException(where + ": load asks for '" + name + "', but "
                        + (next == null ? "all parts have been read" : "'" + next + "' comes next"));
            }
            if (in.integer() != kind) {
                throw new IllegalStateException(
                        where + ": load reads '" + name + "' with a different method than the one that wrote it");
            }
        }

        @Override
        public boolean has(String name) {
            return name.equals(next);
        }

        @Override
        public <T> T value(String name, Class<T> type) {
            begin(name, VALUE);
            T value = read(name, codec(type));
            advance();
            return value;
        }

        @Override
        public <T> void values(String name, Class<T> type, Consumer<? super T> each) {
            begin(name, VALUES);
            TypeCodec<T> codec = codec(type);
            while (in.bool()) {
                each.accept(read(name, codec));
            }
            advance();
        }

        @Override
        public <K, V> void entries(String name, Class<K> keys, Class<V> values, BiConsumer<? super K, ? super V> each) {
            begin(name, ENTRIES);
            TypeCodec<K> keyCodec = codec(keys);
            TypeCodec<V> valueCodec = codec(values);
            while (in.bool()) {
                K key = read(name, keyCodec);
                each.accept(key, read(name, valueCodec));
            }
            advance();
        }

        private <T> T read(String name, TypeCodec<T> codec) {
            T value = Objects.requireNonNull(codec.read(in), name);
            if (in.takeShrunk()) {
                Losses.addElements(where + "." + name);
            }
            return value;
        }
    }
}
