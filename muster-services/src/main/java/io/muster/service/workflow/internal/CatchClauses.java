package io.muster.service.workflow.internal;

import io.muster.service.workflow.ActivityFailedException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether workflow code expects the exception of an activity or an {@link ActivityFailedException}.
 *
 * <p>One call can throw only one exception, and code may catch either. The compiler demands a clause for a declared
 * exception, and programs written for the first release catch {@code ActivityFailedException}. The clauses on the stack
 * therefore decide.
 */
final class CatchClauses {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private CatchClauses() {}

    /** Returns whether the nearest clause that catches one of the two would miss an {@code ActivityFailedException}. */
    static boolean expect(Class<?> thrown) {
        return STACK.walk(frames -> frames.takeWhile(frame -> frame.getDeclaringClass() != Replay.class)
                .filter(frame -> isApplication(frame.getDeclaringClass()))
                .flatMap(CatchClauses::caughtAt)
                // The compiler writes these for try-with-resources, and they throw again.
                .filter(caught -> caught != Throwable.class)
                .filter(caught -> caught.isAssignableFrom(thrown) || catchesFailedSteps(caught))
                .findFirst()
                .filter(caught -> !catchesFailedSteps(caught))
                .isPresent());
    }

    private static boolean catchesFailedSteps(Class<?> caught) {
        return caught.isAssignableFrom(ActivityFailedException.class);
    }

    private static boolean isApplication(Class<?> type) {
        return !CodeFingerprint.isOfJdk(type)
                && type.getNestHost() != RunContext.class
                && !StackTraces.isPlumbing(type.getName());
    }

    private static Stream<Class<?>> caughtAt(StackWalker.StackFrame frame) {
        Class<?> type = frame.getDeclaringClass();
        return ClassOutline.of(type).stream()
                .flatMap(outline -> outline.caughtAt(frame).stream())
                .map(name -> CodeFingerprint.load(name, type))
                .flatMap(Optional::stream);
    }
}
