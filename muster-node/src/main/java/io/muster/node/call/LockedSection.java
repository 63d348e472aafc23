package io.muster.node.call;

import io.muster.ReentrantCallException;
import io.muster.node.threads.NodeEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks a thread while it runs user code that blocks a group: a command, a query, or saving and loading the state.
 *
 * <p>A blocking call from such code is rejected. An asynchronous call is sent when the section ends, so that it can
 * still be rejected as definite if the code waits for its future.
 */
public final class LockedSection {
    private static final ThreadLocal<@Nullable LockedSection> CURRENT = new ThreadLocal<>();

    private final Thread owner = Thread.currentThread();
    // The calls to send when the section ends. The list is allocated lazily, because few queries defer a call.
    private List<Runnable> deferred = List.of();
    private int depth;

    private LockedSection() {}

    /**
     * Marks the current thread as running state machine code, such as a command or a query, from which blocking calls
     * to the node are forbidden. Calls of this method may nest; each needs one {@link #leave}.
     */
    public static LockedSection enter() {
        LockedSection section = CURRENT.get();
        if (section == null) {
            section = new LockedSection();
            CURRENT.set(section);
        }
        section.depth++;
        return section;
    }

    /**
     * Marks the end of the state machine code that began with {@link #enter}. Asynchronous calls made by that code were
     * held back; the outermost {@code leave} sends them in order.
     */
    public void leave() {
        if (--depth == 0) {
            // Not remove(): that would make each query allocate a new entry in the thread's map.
            CURRENT.set(null);
            deferred.forEach(Runnable::run);
        }
    }

    /** Ends the section, and never sends the calls that were started in it. */
    public void abandon() {
        deferred = List.of();
        leave();
    }

    /**
     * Returns whether the current thread is inside state machine code, such as a command or a query. Such code runs
     * between {@link #enter} and {@link #leave}, and holds up its Raft group meanwhile.
     */
    public static boolean active() {
        return CURRENT.get() != null;
    }

    /**
     * Throws {@link ReentrantCallException} if the current thread is inside state machine code, such as a command or a
     * query. Such code holds its group's lock, so a blocking call from it could deadlock.
     *
     * @param call a description of the call for the error message, such as {@code a write}
     */
    public static void forbid(String call) {
        if (active()) {
            throw new ReentrantCallException(call);
        }
    }

    /**
     * Starts an asynchronous call and returns its future. If the current thread is inside state machine code, such as a
     * command or a query, the call is not sent until that code has finished with the outermost {@link #leave}.
     */
    public static <T extends @Nullable Object> CompletableFuture<T> start(
            NodeEnvironment environment, Supplier<CompletableFuture<T>> call) {
        LockedSection section = CURRENT.get();
        if (section == null) {
            return call.get();
        }
        Deferred<T> future = new Deferred<>(section, null);
        if (section.deferred.isEmpty()) {
            section.deferred = new ArrayList<>();
        }
        section.deferred.add(() -> future.send(environment, call));
        return future;
    }

    /**
     * The future returned for an asynchronous call that is made from inside state machine code, such as a command or a
     * query.
     *
     * <p>The call is not sent until the state machine code returns, so waiting for the future inside that code would
     * deadlock. Such a wait fails the call with {@link ReentrantCallException} instead. Stages derived from this future
     * behave in the same way.
     */
    private static final class Deferred<T extends @Nullable Object> extends CompletableFuture<T> {
        private final LockedSection section;
        private final Deferred<?> root;

        Deferred(LockedSection section, @Nullable Deferred<?> root) {
            this.section = section;
            this.root = root == null ? this : root;
        }

        void send(NodeEnvironment environment, Supplier<CompletableFuture<T>> call) {
            if (isDone()) {
                return;
            }
            CompletableFuture<T> sent;
            try {
                sent = call.get();
            } catch (RuntimeException e) {
                sent = CompletableFuture.failedFuture(e);
            }
            // The caller's stages must not run on an applier.
            var _ = sent.whenCompleteAsync(
                    (value, failure) -> {
                        if (failure == null) {
                            complete(value);
                        } else {
                            completeExceptionally(failure);
                        }
                    },
                    environment::answer);
        }

        private void rejectWait() {
            if (Thread.currentThread().equals(section.owner) && section.depth > 0) {
                root.completeExceptionally(new ReentrantCallException("an asynchronous call"));
            }
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            rejectWait();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            rejectWait();
            return super.get(timeout, unit);
        }

        @Override
        public T join() {
            rejectWait();
            return super.join();
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Deferred<>(section, root);
        }
    }
}
