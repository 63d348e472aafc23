package io.muster.apply.typed;

import io.muster.StateMachine;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.Frozen;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.codec.state.Parts;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.spi.StateWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The strategy for saving and restoring a state machine, chosen once when the machine is wrapped. */
sealed interface MachineState {
    void save(OutputStream out);

    void load(InputStream in);

    /**
     * Returns a hash of the state machine's fields, which is the same for equal states. Returns 0 if the state machine
     * has its own {@code save} method or cannot be saved.
     */
    default long digest() {
        return 0;
    }

    /** Captures the state so that another thread can write it, or returns null if that is not possible. */
    default @Nullable StateWriter freeze() {
        return null;
    }

    /** Returns the reason why the state cannot be saved, or null if it can. */
    default @Nullable String unsavable() {
        return null;
    }

    /**
     * Chooses how a newly constructed state machine is saved in snapshots: by its own {@code save} and {@code load}
     * methods if it has them, and otherwise from its fields.
     *
     * @throws IllegalArgumentException if the state machine overrides only one of the two methods, or if they fail for
     *     its initial state
     */
    static MachineState of(StateMachine<?, ?> machine, String name, Codecs codecs) {
        boolean writes = overrides(machine, "save", SnapshotOut.class) || overrides(machine, "freeze");
        boolean reads = overrides(machine, "load", SnapshotIn.class);
        if (writes != reads) {
            throw new IllegalArgumentException(name + ": " + (writes ? "load" : "save") + " is missing; override both");
        }
        return writes ? ByParts.verified(machine, new Parts(name, codecs)) : byFields(machine, name, codecs);
    }

    /** Returns whether a state machine replaces a default method. */
    static boolean overrides(StateMachine<?, ?> machine, String method, Class<?>... parameters) {
        try {
            return machine.getClass().getMethod(method, parameters).getDeclaringClass() != StateMachine.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static MachineState byFields(StateMachine<?, ?> machine, String name, Codecs codecs) {
        for (Class<?> type = machine.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.isSynthetic() && !Modifier.isStatic(field.getModifiers())) {
                    return new None(name + " captures its enclosing scope, so its fields are not all of its state."
                            + " Make it a top-level or static class, or override save and load");
                }
            }
        }
        ObjectState state = ObjectState.find(codecs, machine.getClass(), _ -> true, "");
        if (!state.problems().isEmpty()) {
            return new None(state.problems().stream().map(Object::toString).collect(Collectors.joining("; "))
                    + "; or override save and load");
        }
        try {
            return new ByFields(state.of(machine), state, machine);
        } catch (NotEncodableException e) {
            return new None(e.getMessage() + "; or override save and load");
        }
    }

    /**
     * The implementation for a state machine that does not support snapshots. Saving and loading throw with {@code
     * reason} as the message.
     */
    record None(String reason) implements MachineState {
        @Override
        public void save(OutputStream out) {
            throw new UnsupportedOperationException(reason);
        }

        @Override
        public void load(InputStream in) {
            throw new UnsupportedOperationException(reason);
        }

        @Override
        public String unsavable() {
            return reason;
        }
    }

    /** Saves a state machine to snapshots, and restores it, by accessing its fields through reflection. */
    record ByFields(LiveState state, ObjectState fields, Object machine) implements MachineState {
        @Override
        public long digest() {
            state.inspect();
            try {
                return fields.digest(machine);
            } catch (NotEncodableException e) {
                // The failure, such as a cycle, is the same on every replica, so its path can serve as the digest.
                return e.path().hashCode();
            }
        }

        @Override
        public void save(OutputStream out) {
            Packer packer = new Packer(out);
            packer.readBack(true);
            state.write(packer);
            packer.flush();
        }

        @Override
        public void load(InputStream in) {
            Unpacker unpacker = new Unpacker(in);
            state.read(unpacker);
            unpacker.finish();
        }

        @Override
        public @Nullable StateWriter freeze() {
            return Frozen.of(state::write);
        }
    }

    /**
     * Saves a state machine to snapshots, and restores it, by calling its own {@code save} and {@code load} methods.
     */
    record ByParts(StateMachine<?, ?> machine, Parts parts) implements MachineState {
        /**
         * Returns the snapshot strategy that uses the state machine's own {@code save} and {@code load} methods, after
         * testing them on its initial state. The test reveals most mistakes in those methods before there is data to
         * lose.
         */
        static ByParts verified(StateMachine<?, ?> machine, Parts parts) {
            ByParts strategy = new ByParts(machine, parts);
            ByteArrayOutputStream empty = new ByteArrayOutputStream();
            try {
                strategy.save(empty);
                strategy.load(new ByteArrayInputStream(empty.toByteArray()));
            } catch (RuntimeException e) {
                throw new IllegalArgumentException(
                        "its empty state cannot be saved and loaded: " + (e.getMessage() == null ? e : e.getMessage()),
                        e);
            }
            return strategy;
        }

        @Override
        public void save(OutputStream out) {
            Consumer<SnapshotOut> frozen = machine.freeze();
            write(out, frozen == null ? machine::save : frozen);
        }

        @Override
        public void load(InputStream in) {
            Unpacker unpacker = new Unpacker(in);
            parts.read(unpacker, machine::load);
            unpacker.finish();
        }

        @Override
        public @Nullable StateWriter freeze() {
            Consumer<SnapshotOut> frozen = machine.freeze();
            return frozen == null ? Frozen.of(out -> parts.write(out, machine::save)) : out -> write(out, frozen);
        }

        private void write(OutputStream out, Consumer<SnapshotOut> content) {
            Packer packer = new Packer(out);
            packer.readBack(true);
            parts.write(packer, content);
            packer.flush();
        }
    }
}
