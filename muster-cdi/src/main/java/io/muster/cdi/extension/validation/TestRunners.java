package io.muster.cdi.extension.validation;

/** Recognizes that the test runner of a runtime is starting the application. */
public final class TestRunners {
    private TestRunners() {}

    /** Returns whether {@code @QuarkusTest} or {@code @HelidonTest} is starting the application on this thread. */
    public static boolean active() {
        return quarkus()
                || StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(
                                frame -> frame.getClassName().startsWith("io.helidon.microprofile.testing.")));
    }

    private static boolean quarkus() {
        try {
            Class<?> mode = Class.forName(
                    "io.quarkus.runtime.LaunchMode",
                    true,
                    Thread.currentThread().getContextClassLoader());
            return String.valueOf(mode.getMethod("current").invoke(null)).equals("TEST");
        } catch (ReflectiveOperationException | LinkageError anotherRuntime) {
            return false;
        }
    }
}
