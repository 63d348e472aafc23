package io.muster.codec;

import io.muster.ApplicationFailedException;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.bytecode.Classes;
import io.muster.config.RuntimeKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a caller gets an undeclared exception inside an {@link ApplicationFailedException}. Earlier releases
 * always wrapped it, so code that names that class or {@link MusterException} must still get it.
 */
public final class FailureWrapping {
    private static final List<String> WRAPPERS = List.of(
            ApplicationFailedException.class.getName().replace('.', '/'),
            MusterException.class.getName().replace('.', '/'));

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
        return of(config, FailureWrapping::isExpectedOnStack);
    }

    /**
     * Returns the decision.
     *
     * @param expected tells whether the application may expect the wrapper, if the configuration leaves that open
     */
    public static BooleanSupplier of(MusterConfig config, BooleanSupplier expected) {
        return () -> switch (config.get(RuntimeKeys.EXCEPTIONS)) {
            case "original" -> false;
            case "wrapped" -> true;
            default -> expected.getAsBoolean();
        };
    }

    /** Returns whether a class on this thread's stack expects the wrapper. */
    public static boolean isExpectedOnStack() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.anyMatch(frame -> isExpectedBy(frame.getDeclaringClass())));
    }

    /** Returns whether a class of the application, or a superclass, names the wrapper or its superclass. */
    public static boolean isExpectedBy(Class<?> type) {
        return EXPECTS.get(type);
    }

    private static boolean namesWrapper(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            String text = file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            return WRAPPERS.stream().anyMatch(text::contains);
        } catch (IOException e) {
            return false;
        }
    }
}
