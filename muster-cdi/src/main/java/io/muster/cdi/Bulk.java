package io.muster.cdi;

import io.muster.BulkResult;
import io.muster.scope.ThreadScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Collects writes of the replicated beans of one group and submits them as one log entry.
 *
 * <pre>{@code
 * BulkResult<Object> results = new Bulk()
 *         .add(() -> stock.receive("A", 1))
 *         .add(() -> bank.deposit("x", 9))
 *         .commit();
 * }</pre>
 *
 * <p>Either all writes are applied, in order and with nothing in between, or none is. An exception from a write is its
 * result and does not undo the others. {@link CallOptions} around the commit apply to the whole entry. Without a
 * timeout there, the longest timeout of the methods applies. This class is not thread-safe.
 */
public final class Bulk {
    private static final ThreadScope<Recording> CURRENT = new ThreadScope<>();

    private final List<Call> calls = new ArrayList<>();

    /** Creates an empty bulk write. */
    public Bulk() {}

    /**
     * Runs a block and records its write instead of sending it. The write's interceptors run now and its arguments are
     * copied. Inside the block, the write returns null, zero or false.
     *
     * @param block calls exactly one {@link Write} method of an injected bean, on this thread
     * @param <X> the exception type
     * @return this bulk write
     * @throws X if the block throws it; nothing is added then
     * @throws IllegalStateException if the block calls no write, several, or one of another group or node
     */
    public <X extends Exception> Bulk add(CallOptions.Action<X> block) throws X {
        Recording recording = new Recording();
        CURRENT.where(recording).<Recording, X>call(() -> {
            block.run();
            return recording;
        });
        Call call = recording.call;
        if (call == null) {
            throw new IllegalStateException("the block of Bulk.add has called no @Write: call one write of an injected"
                    + " replicated bean, on this thread and outside any write or read");
        }
        if (!calls.isEmpty()) {
            call.checkCompatible(calls.getFirst());
        }
        calls.add(call);
        return this;
    }

    /** Returns the number of recorded writes. */
    public int size() {
        return calls.size();
    }

    /**
     * Submits the recorded writes and waits for their results. Each commit is a new call, unless {@link CallOptions}
     * give it a key or an id.
     *
     * @return the result of each write, in the order of {@link #add}; without writes, an empty result with index 0
     * @throws io.muster.MusterException if the entry could not be applied, or its outcome is not known
     */
    public BulkResult<@Nullable Object> commit() {
        return calls.isEmpty() ? empty() : calls.getFirst().commit(List.copyOf(calls));
    }

    /**
     * Submits the recorded writes without waiting; see {@link #commit}.
     *
     * @return a stage for the results, which may fail with a {@link io.muster.MusterException}
     */
    public CompletionStage<BulkResult<@Nullable Object>> commitAsync() {
        return calls.isEmpty()
                ? CompletableFuture.completedFuture(empty())
                : calls.getFirst().commitAsync(List.copyOf(calls));
    }

    private static BulkResult<@Nullable Object> empty() {
        return new BulkResult<@Nullable Object>(0, List.of());
    }

    /** Returns the block of {@link #add} that the calling thread is running, if any. Used by Muster's interceptors. */
    public static Optional<Recording> recording() {
        return Optional.ofNullable(CURRENT.current());
    }

    /** A recorded write. Only Muster implements this interface. */
    public interface Call {
        /**
         * Checks that this write can share an entry with another.
         *
         * @param other a write that was recorded earlier
         */
        void checkCompatible(Call other);

        /**
         * Submits writes to this write's group and waits.
         *
         * @param all compatible writes
         * @return their results
         */
        BulkResult<@Nullable Object> commit(List<Call> all);

        /**
         * Submits writes to this write's group.
         *
         * @param all compatible writes
         * @return a stage for their results
         */
        CompletionStage<BulkResult<@Nullable Object>> commitAsync(List<Call> all);
    }

    /** One execution of a block of {@link #add}. */
    public static final class Recording {
        private final Thread owner = Thread.currentThread();
        private @Nullable Call call;

        private Recording() {}

        /**
         * Records the write of the block. Used by Muster's interceptors.
         *
         * @param write the intercepted write
         * @throws IllegalStateException if the block has a write already, or an interceptor has changed the thread
         */
        public void accept(Call write) {
            if (!Thread.currentThread().equals(owner)) {
                throw new IllegalStateException(
                        write + " continues on another thread, so it cannot be part of a Bulk: remove @Asynchronous");
            }
            if (call != null) {
                throw new IllegalStateException(
                        "the block of Bulk.add has called " + call + " and " + write + ": add each write separately");
            }
            call = write;
        }
    }
}
