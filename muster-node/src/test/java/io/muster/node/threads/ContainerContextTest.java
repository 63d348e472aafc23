package io.muster.node.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ContainerContextTest {
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void contextIsEmptyOutsideAnApplicationServer() {
        assertSame(ContainerContext.NONE, ContainerContext.capture());
    }

    @Test
    void aTaskStillRunsOnceIfTheApplicationServerCannotSetUpItsContext() {
        new ContainerContext(task -> {
                    throw new IllegalStateException("the application is disabled");
                })
                .run(runs::incrementAndGet);
        assertEquals(1, runs.get());
    }

    @Test
    void aTaskIsNotRepeatedIfTheApplicationServerFailsToCleanUpItsContext() {
        new ContainerContext(task -> {
                    task.run();
                    throw new IllegalStateException("the context cannot be removed");
                })
                .run(runs::incrementAndGet);
        assertEquals(1, runs.get());
    }

    @Test
    void theFailureOfATaskReachesTheCallerUnchanged() {
        ContainerContext context = new ContainerContext(Runnable::run);
        RuntimeException failure = new IllegalStateException("planted");
        Runnable task = () -> {
            runs.incrementAndGet();
            throw failure;
        };
        assertSame(failure, assertThrows(IllegalStateException.class, () -> context.run(task)));
        assertEquals(1, runs.get());
    }

    @Test
    void undeclaredCheckedExceptionOfATaskReachesTheCallerUnwrapped() {
        // A server's proxy wraps what its interface does not declare.
        ContainerContext context = new ContainerContext(task -> {
            try {
                task.run();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        IOException failure = new IOException("planted");
        assertSame(failure, assertThrows(IOException.class, () -> context.run(() -> throwUndeclared(failure))));
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void throwUndeclared(Exception failure) throws E {
        throw (E) failure;
    }
}
