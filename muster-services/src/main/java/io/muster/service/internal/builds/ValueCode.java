package io.muster.service.internal.builds;

import io.muster.bytecode.CodeSources;
import io.muster.codec.TypeCodec;
import io.muster.codec.TypeOutline;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Identifies the code that decodes the values of a {@link StoredPlace}.
 *
 * @param outlines the classes that a value can contain
 * @param jars a hash of the jars of those classes
 * @param classes a hash of their class files alone
 */
record ValueCode(List<TypeOutline> outlines, String jars, String classes) {
    static ValueCode of(List<TypeCodec<?>> codecs) {
        List<TypeOutline> outlines = codecs.stream()
                .flatMap(codec -> codec.outlines().stream())
                .filter(outline -> CodeSources.hash(outline.type()) != 0)
                .distinct()
                .toList();
        return new ValueCode(outlines, hash(outlines, CodeSources::hash), hash(outlines, CodeSources::ofClassFile));
    }

    private static String hash(List<TypeOutline> outlines, ToLongFunction<Class<?>> ofClass) {
        return Long.toHexString(outlines.stream()
                .mapToLong(outline -> ofClass.applyAsLong(outline.type()))
                .distinct()
                .sum());
    }
}
