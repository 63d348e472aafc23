package io.muster.service.workflow.internal.bytecode;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.platform.ClassCache;
import io.muster.service.workflow.ActivityFailedException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds out whether workflow code expects the exception of an activity or an {@link ActivityFailedException}.
 *
 * <p>One call can throw only one exception, and code may catch either. The compiler demands a clause for a declared
 * exception, and programs written for the first version of Muster (command level 1) catch
 * {@code ActivityFailedException}. The catch clauses on the stack therefore decide.
 */
public final class CatchClauses {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private static final ClassCache<Optional<ClassFile>> FILES = new ClassCache<>(ClassFile::find);

    private CatchClauses() {}

    /**
     * Returns whether the workflow code expects {@code thrown}. The nearest clause that catches either {@code thrown}
     * or {@code ActivityFailedException} decides: the result is true if it catches only the former.
     *
     * @param caller the class that has called the workflow's code
     * @param plumbing accepts the classes of Muster and of the container, whose clauses do not count
     */
    public static boolean expect(Class<?> thrown, Class<?> caller, Predicate<Class<?>> plumbing) {
        return STACK.walk(frames -> frames.takeWhile(frame -> frame.getDeclaringClass() != caller)
                .filter(frame ->
                        !Classes.isOfJdk(frame.getDeclaringClass()) && !plumbing.test(frame.getDeclaringClass()))
                .flatMap(CatchClauses::caughtAt)
                // Skips Throwable: the compiler adds such clauses for try-with-resources, and they rethrow.
                .filter(caught -> caught != Throwable.class)
                .filter(caught -> caught.isAssignableFrom(thrown) || catchesFailedSteps(caught))
                .findFirst()
                .filter(caught -> !catchesFailedSteps(caught))
                .isPresent());
    }

    private static boolean catchesFailedSteps(Class<?> caught) {
        return caught.isAssignableFrom(ActivityFailedException.class);
    }

    private static Stream<Class<?>> caughtAt(StackWalker.StackFrame frame) {
        Class<?> type = frame.getDeclaringClass();
        return FILES.get(type).stream()
                .flatMap(file -> file.caughtAt(frame).stream())
                .map(name -> Classes.load(name, type))
                .flatMap(Optional::stream);
    }
}
