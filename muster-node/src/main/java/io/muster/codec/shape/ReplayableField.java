package io.muster.codec.shape;

import io.muster.Replayable;
import io.muster.bytecode.ClassFile;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.spi.ValueCodec;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.time.Clock;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a field that keeps the generator or the clock of {@link Replayable}. Neither has state, so it stores no
 * bytes.
 */
record ReplayableField(Object source) implements ValueCodec<Object> {
    /** Returns the shape of a field that its class assigns only from {@code Replayable}, or null for any other. */
    static @Nullable Shape<Object> shape(Field field) {
        Class<?> type = field.getType();
        boolean random = type == Random.class || type == RandomGenerator.class;
        return (random || type == Clock.class || type == InstantSource.class) && isAssignedFromReplayable(field)
                ? ValueCodecShape.of(new ReplayableField(random ? Replayable.random() : Replayable.clock()))
                : null;
    }

    private static boolean isAssignedFromReplayable(Field field) {
        Set<String> sources = new HashSet<>();
        try {
            ClassFile file = ClassFile.of(field.getDeclaringClass());
            for (String method : file.methods()) {
                String previous = "";
                for (ClassFile.Use use : file.uses(method)) {
                    if (use.opcode() == Opcode.PUTFIELD && use.name().equals(field.getName())) {
                        sources.add(previous);
                    }
                    previous = use.owner();
                }
            }
        } catch (IOException e) {
            // The field is then reported as one that cannot be stored.
            return false;
        }
        return sources.equals(Set.of("io/muster/Replayable"));
    }

    @Override
    public Class<Object> type() {
        return Object.class;
    }

    @Override
    public byte[] encode(Object value) {
        if (!source.equals(value)) {
            throw new NotEncodableException(
                    "", "a generator or clock that is not that of Replayable", "Make the field final");
        }
        return new byte[0];
    }

    @Override
    public Object decode(byte[] bytes) {
        return source;
    }
}
