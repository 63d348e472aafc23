package io.muster.service.internal;

import io.muster.ApplyContext;
import io.muster.scope.ReplayScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Collects the work that one write starts. A service finds the scope on the thread that applies the write.
 *
 * <p>Code that adds work must behave alike on all replicas. It may not wait, and the services may not have started.
 */
public final class WriteScope {
    /** The most bytes that one write may add. The backlog of a destination is full beyond the same size. */
    public static final long BYTES_MAX = 32L << 20;

    /** The bytes that a piece of work counts for, in addition to its argument. */
    private static final int OVERHEAD = 300;

    private static final ThreadLocal<@Nullable WriteScope> CURRENT = new ThreadLocal<>();

    private List<Work> added = List.of();
    private long bytes;
    private @Nullable ApplyContext entry;

    /** The kinds of work. Snapshots store the names. */
    public enum Kind {
        START,
        PUBLICATION
    }

    /**
     * An encoded start or message. Work with the same kind, name and qualifier is delivered in order.
     *
     * @param name the name of the job, the workflow or the topic
     * @param qualifier the queue that the write has chosen, or the type of the message
     */
    public record Work(Kind kind, String name, String qualifier, Bytes value) {}

    /** Returns the scope of the write that this thread applies, or null if there is none or it cannot start work. */
    public static @Nullable WriteScope current() {
        WriteScope scope = CURRENT.get();
        ReplayScope replay = scope == null ? null : ReplayScope.current();
        return replay != null && replay.allowsWork() ? scope : null;
    }

    /** Begins a write on this thread. */
    public void open(ApplyContext context) {
        entry = context;
        CURRENT.set(this);
    }

    /** Ends the write, and returns its work. */
    public List<Work> close() {
        CURRENT.set(null);
        List<Work> all = added;
        added = List.of();
        bytes = 0;
        entry = null;
        return all;
    }

    /** Returns a new id that is the same on all replicas. */
    public UUID newId() {
        return Objects.requireNonNull(entry).nextUuid();
    }

    /**
     * Adds all of some work, or throws {@link IllegalArgumentException}.
     *
     * @param arguments the size of its encoded arguments; unlike the whole size, it depends on no setting of this node
     */
    public void add(List<Work> work, long arguments) {
        long total = bytes + arguments + (long) OVERHEAD * work.size();
        if (total > BYTES_MAX) {
            throw new IllegalArgumentException("one write cannot start more than " + (BYTES_MAX >> 20)
                    + " MiB of work: use several writes, or enqueue one job that enqueues the rest");
        }
        bytes = total;
        added = added.isEmpty() ? new ArrayList<>(work.size()) : added;
        added.addAll(work);
    }
}
