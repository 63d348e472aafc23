package io.muster.testing;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the Maven command that reruns one test. */
public final class TestCommand {
    private static final String RUN = "mvn test -Dsurefire.failIfNoSpecifiedTests=false";
    private static final String VERIFY =
            "mvn verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false";

    private TestCommand() {}

    /** Returns the command that runs the given test method. */
    static String of(Class<?> type, Method test) {
        String name = type.getName();
        return RUN + " '-Dtest=" + name.substring(name.lastIndexOf('.') + 1) + "#" + test.getName() + "'";
    }

    /** Returns the command that reruns the calling test from the project root, or all tests if none is on the stack. */
    public static String ofCaller() {
        String test = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame -> isTest(frame.getClassName()))
                        // JUnit called the outermost test frame.
                        .reduce((_, outer) -> outer)
                        .map(TestCommand::selected)
                        .orElse(""));
        // Integration tests need the packaged application.
        boolean packaged = test.matches(".*IT#.*");
        return packaged ? VERIFY + test.replace("-Dtest=", "-Dit.test=") + switches() : RUN + test;
    }

    /**
     * Returns the {@code -D} options of this JVM that enable long-running tests. A rerun without them would skip such a
     * test.
     */
    private static String switches() {
        return Stream.of("muster.blackbox.seconds", "muster.writes")
                .filter(name -> System.getProperty(name) != null)
                .map(name -> " -D" + name + "=" + System.getProperty(name))
                .collect(Collectors.joining());
    }

    private static boolean isTest(String type) {
        return type.replaceFirst("\\$.*", "").matches(".*(Test|Tests|TestCase|IT)");
    }

    private static String selected(StackWalker.StackFrame frame) {
        String name = frame.getClassName().substring(frame.getClassName().lastIndexOf('.') + 1);
        // The stack does not show which subclass inherited the test.
        String type = Modifier.isAbstract(frame.getDeclaringClass().getModifiers()) ? "*Test" : name;
        // The method of a lambda is named lambda$method$0.
        String[] method = frame.getMethodName().split("\\$", -1);
        return " '-Dtest=" + type + "#" + method[method.length > 1 ? 1 : 0] + "'";
    }
}
