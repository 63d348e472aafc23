package io.muster.serializer.eclipse;

import io.muster.spi.GraphSerializer;
import java.lang.reflect.Field;

/** The {@link GraphSerializer} that uses Eclipse Serializer. Adding this module to the class path activates it. */
public final class EclipseGraphSerializer implements GraphSerializer {
    /** Called by the service loader. */
    public EclipseGraphSerializer() {}

    @Override
    public Codec codec(Field field) {
        return new GraphCodec(new AllowList(field));
    }
}
