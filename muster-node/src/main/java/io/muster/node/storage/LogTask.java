package io.muster.node.storage;

import io.muster.duty.Mailbox;
import io.muster.log.LogStore;
import io.muster.raft.Write;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A task from the event loop for the log thread. */
public abstract sealed class LogTask extends Mailbox.Item {
    private LogTask() {}

    /** A task that stores the log writes which all groups produced in one iteration of the event loop. */
    public static final class Batch extends LogTask {
        final List<Write> writes;

        public Batch(List<Write> writes) {
            this.writes = writes;
        }
    }

    /** A task that writes the first log entry of each group that is about to start. */
    public static final class Open extends LogTask {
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

    /** A task that removes a deleted group's data from the log, which all groups share. */
    public static final class Forget extends LogTask {
        final int group;
        /**
         * The callback to run once the deletion of the group's log entries is durable. Only then may the group's
         * snapshots be deleted.
         */
        final Runnable then;

        public Forget(int group, Runnable then) {
            this.group = group;
            this.then = then;
        }
    }

    /**
     * An arbitrary modification that runs on the log thread, outside a write batch. It is retried while the disk is
     * full.
     */
    public static final class Change extends LogTask {
        final Runnable change;
        /** The callback to run once this task's modification of the log is durable. */
        final Runnable then;

        public Change(Runnable change, Runnable then) {
            this.change = change;
            this.then = then;
        }
    }

    /** A task that runs an operator's read-only query against the log store, on the log thread. */
    public static final class Query extends LogTask {
        final Consumer<LogStore> query;

        public Query(Consumer<LogStore> query) {
            this.query = query;
        }
    }

    /** A task that reads log entries from disk because they are no longer cached in memory. */
    public static final class Fetch extends LogTask {
        final int group;
        final long reader;
        final long from;
        final long to;
        final long maxBytes;

        public Fetch(int group, long reader, long from, long to, long maxBytes) {
            this.group = group;
            this.reader = reader;
            this.from = from;
            this.to = to;
            this.maxBytes = maxBytes;
        }
    }
}
