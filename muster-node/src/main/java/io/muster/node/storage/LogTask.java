package io.muster.node.storage;

import io.muster.log.LogStore;
import io.muster.raft.Write;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A task from the event loop for the log thread. */
public sealed interface LogTask {
    /** A task that stores the log writes which all groups produced in one iteration of the event loop. */
    record Batch(List<Write> writes) implements LogTask {}

    /** A task that writes the first log entry of each group that is about to start. */
    final class Open implements LogTask {
        private final Supplier<List<Write>> first;
        final Runnable then;
        private @Nullable List<Write> writes;

        /**
         * Creates a task that stores the first log entries of new groups. The log thread obtains the writes from {@code
         * first}. The callback {@code then} runs once they are durable.
         */
        public Open(Supplier<List<Write>> first, Runnable then) {
            this.first = first;
            this.then = then;
        }

        /**
         * Returns the log writes that store the first entries of the new groups. The list is computed on the first call
         * and then cached. If the disk fills up, the log may store only some of the writes, and the retry must use the
         * same list.
         */
        List<Write> writes() {
            List<Write> known = writes;
            if (known == null) {
                known = first.get();
                writes = known;
            }
            return known;
        }
    }

    /**
     * A task that removes a deleted group's data from the log, which all groups share.
     *
     * @param then the callback to run once the deletion of the group's log entries is durable. Only then may the
     *     group's snapshots be deleted
     */
    record Forget(int group, Runnable then) implements LogTask {}

    /**
     * An arbitrary modification that runs on the log thread, outside a write batch. It is retried while the disk is
     * full.
     *
     * @param then the callback to run once this task's modification of the log is durable
     */
    record Change(Runnable change, Runnable then) implements LogTask {}

    /** A task that runs an operator's read-only query against the log store, on the log thread. */
    record Query(Consumer<LogStore> query) implements LogTask {}

    /** A task that reads log entries from disk because they are no longer cached in memory. */
    record Fetch(int group, long reader, long from, long to, long maxBytes) implements LogTask {}
}
