package io.muster.node.state;

import io.muster.Host;
import io.muster.ReadTimeoutException;
import io.muster.duty.Mailbox;
import io.muster.internal.Interruptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the state of a replica for standbys and clients. Thread-safe.
 *
 * <p>A handler saves only on the thread that applies its commands, so a copy never overlaps a snapshot or another copy.
 * Callers that wait together share one copy, so however many they are, only one task delays the next commands.
 *
 * @param <T> the type of a copy
 */
public final class CopySource<T> {
    private final int group;
    private final GroupStateMachine state;
    private final Mailbox<ApplyTask> applier;
    private final Supplier<T> save;
    // The copy that has not begun yet. Guarded by this.
    private @Nullable CompletableFuture<T> next;

    /** Creates the source of a group, whose copies {@code save} makes under the read lock. */
    public CopySource(int group, GroupStateMachine state, Mailbox<ApplyTask> applier, Supplier<T> save) {
        this.group = group;
        this.state = state;
        this.applier = applier;
        this.save = save;
    }

    /** Returns a copy that has begun after this call, or throws what {@code save} has thrown. */
    public T take(Host host, Duration limit) {
        try {
            return host.await(request(), limit);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new ReadTimeoutException("the state was not copied in time");
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        }
    }

    private synchronized CompletableFuture<T> request() {
        CompletableFuture<T> copy = next;
        if (copy == null) {
            CompletableFuture<T> fresh = new CompletableFuture<>();
            if (!applier.offer(new ApplyTask.Run(group, state, _ -> make(fresh)))) {
                throw new NoLocalStateException();
            }
            next = fresh;
            return fresh;
        }
        return copy;
    }

    private void make(CompletableFuture<T> copy) {
        synchronized (this) {
            next = null;
        }
        try {
            if (state.isDirty()) {
                // Fails at once, because a read would wait for the rebuild, which needs this thread.
                throw new NoLocalStateException();
            }
            copy.complete(state.read(save, 0));
        } catch (RuntimeException | Error e) {
            // Fails only this copy. Saving changes no state, so the node can keep running.
            state.notices().environment().rethrowIfFatal(e);
            copy.completeExceptionally(e);
        } finally {
            Thread.interrupted();
        }
    }
}
