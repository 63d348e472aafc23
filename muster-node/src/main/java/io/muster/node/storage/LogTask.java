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

    /** Writes of one turn of the loop, of any number of groups. */
    public static final class Unit extends LogTask {
        final List<Write> writes;

        public Unit(List<Write> writes) {
            this.writes = writes;
        }
    }

    /** Groups that are about to begin. */
    public static final class Open extends LogTask {
        private final Supplier<List<Write>> first;
        final Runnable then;
        private @Nullable List<Write> writes;

        /**
         * Nothing was written yet.
         *
         * @param first says what they begin with, on the log thread
         * @param then what is to be done once that is durable
         */
        public Open(Supplier<List<Write>> first, Runnable then) {
            this.first = first;
            this.then = then;
        }

        /** What they begin with: the same each time, since a full disk may have let the log take a part of it. */
        List<Write> writes() {
            List<Write> known = writes;
            if (known == null) {
                known = first.get();
                writes = known;
            }
            return known;
        }
    }

    /** A group that is no more. */
    public static final class Forget extends LogTask {
        final int group;
        /** What is to be done once that is durable: a log that begins behind a snapshot must never miss it. */
        final Runnable then;

        public Forget(int group, Runnable then) {
            this.group = group;
            this.then = then;
        }
    }

    /** A change that uses the log directly. It is repeated while the disk is full. */
    public static final class Change extends LogTask {
        final Runnable change;
        /** Runs when the change is durable. */
        final Runnable then;

        public Change(Runnable change, Runnable then) {
            this.change = change;
            this.then = then;
        }
    }

    /** A read of the log for an operator. */
    public static final class Query extends LogTask {
        final Consumer<LogStore> query;

        public Query(Consumer<LogStore> query) {
            this.query = query;
        }
    }

    /** Entries that are no longer in memory. */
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
