package io.muster.codec;

import io.muster.ApplicationFailedException;
import io.muster.MusterConfig;
import io.muster.bytecode.Classes;
import io.muster.config.RuntimeKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a caller gets an undeclared exception inside an {@link ApplicationFailedException}. Earlier releases
 * always wrapped it, so code that names that class must still get it.
 */
public final class FailureWrapping {
    private static final String WRAPPER =
            ApplicationFailedException.class.getName().replace('.', '/');

    private static final ClassValue<Boolean> EXPECTS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (Classes.isOfJdk(type) || Classes.isOfMuster(type)) {
                return false;
            }
            return namesWrapper(type) || (type.getSuperclass() != null && get(type.getSuperclass()));
        }
    };

    private FailureWrapping() {}

    /** Returns the decision for the thread that asks for it, which must be that of the caller. */
    public static BooleanSupplier of(MusterConfig config) {
        return of(config, () -> false);
    }

    /**
     * Returns the decision for the thread that asks for it.
     *
     * @param elsewhere tells whether code that is not on that thread's stack may expect the wrapper
     */
    public static BooleanSupplier of(MusterConfig config, BooleanSupplier elsewhere) {
        return () -> switch (config.get(RuntimeKeys.EXCEPTIONS)) {
            case "original" -> false;
            case "wrapped" -> true;
            default ->
                elsewhere.getAsBoolean()
                        || StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                                .walk(frames -> frames.anyMatch(frame -> isExpectedBy(frame.getDeclaringClass())));
        };
    }

    /** Returns whether a class of the application, or a superclass, names the wrapper. */
    public static boolean isExpectedBy(Class<?> type) {
        return EXPECTS.get(type);
    }

    private static boolean namesWrapper(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file != null && new String(file.readAllBytes(), StandardCharsets.ISO_8859_1).contains(WRAPPER);
        } catch (IOException e) {
            return false;
        }
    }
}
