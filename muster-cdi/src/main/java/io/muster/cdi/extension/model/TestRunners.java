package io.muster.cdi.extension.model;

/** Recognizes that the test runner of a runtime is starting the application. */
public final class TestRunners {
    private TestRunners() {}

    /** Returns whether the test extension of Quarkus, Helidon or Weld is starting the application on this thread. */
    public static boolean active() {
        return quarkusMode().equals("TEST")
                || calledFrom("io.helidon.microprofile.testing.")
                || calledFrom("org.jboss.weld.junit");
    }

    /** Returns whether Muster's simulator is starting the application on this thread. */
    public static boolean simulated() {
        return calledFrom("io.muster.testing.host.");
    }

    private static boolean calledFrom(String prefix) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(prefix)));
    }

    /** Returns the name of Quarkus's launch mode, or an empty string on another runtime. */
    static String quarkusMode() {
        try {
            Class<?> mode = Class.forName(
                    "io.quarkus.runtime.LaunchMode",
                    true,
                    Thread.currentThread().getContextClassLoader());
            return String.valueOf(mode.getMethod("current").invoke(null));
        } catch (ReflectiveOperationException | LinkageError anotherRuntime) {
            return "";
        }
    }
}
