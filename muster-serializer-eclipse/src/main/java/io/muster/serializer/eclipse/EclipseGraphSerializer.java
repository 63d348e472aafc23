package io.muster.serializer.eclipse;

import io.muster.spi.GraphSerializer;
import java.lang.reflect.Field;
import org.eclipse.serializer.memory.XMemory;

/** The {@link GraphSerializer} that uses Eclipse Serializer. Adding this module to the class path activates it. */
public final class EclipseGraphSerializer implements GraphSerializer {
    /** Called by the service loader. */
    public EclipseGraphSerializer() {}

    @Override
    public Codec codec(Field field) {
        requireUnsafe();
        return new GraphCodec(new AllowList(field));
    }

    /** Without this check, the first snapshot would be the first use. */
    private static void requireUnsafe() {
        try {
            XMemory.free(XMemory.allocate(1));
        } catch (UnsupportedOperationException | LinkageError e) {
            throw new UnsupportedOperationException(
                    "@ObjectGraph needs the memory access of sun.misc.Unsafe, which this JVM denies", e);
        }
    }
}
