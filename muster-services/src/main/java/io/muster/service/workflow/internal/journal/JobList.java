package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.internal.SearchPages;
import io.muster.service.workflow.internal.SearchPages.Position;
import io.muster.service.workflow.internal.ValueText;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists the jobs of all shards with their arguments, the latest first. Arguments are not indexed, so one call examines
 * a bounded number of jobs. This class is thread-safe.
 */
public record JobList(JournalEngine engine, PartClient<JournalState, JournalCommand, JournalReply> client) {
    /** How often one call reads a shard again, on average. */
    private static final int READS_MAX = 5;

    /** The jobs that one read asks for at most. */
    private static final int READ_MAX = 500;

    /** A job, and the formatter that knows the sensitive fields of its shard. */
    public record Entry(JournalQueries.JobRow row, ValueText text) {
        /** Returns the description of its execution. */
        public WorkflowInfo info() {
            return row.info();
        }

        /** Returns the argument as JSON with its sensitive fields masked, or the empty string if it is gone. */
        public String argument() {
            return text.input(info().type(), row.argument());
        }
    }

    /** Some jobs, and the cursor of the next page or the empty string. A page may be short although more follow. */
    public record Page(List<Entry> entries, String cursor) {}

    /** Returns the jobs that both a search and a predicate select. */
    public Page search(WorkflowSearch search, Predicate<Entry> wanted) {
        // Validates the cursor, so that a wrong one fails on this node and not on another.
        SearchPages.after(search);
        List<ShardId> shards = engine.shards();
        // Most shards have less than twice their share of a page. The others are read again.
        WorkflowSearch first = search.withLimit(Math.min(search.limit(), 2 * search.limit() / shards.size() + 1));
        Queue<Reader> readers = new PriorityQueue<>(Comparator.comparing(Reader::position));
        shards.forEach(shard -> read(shard, first).ifPresent(readers::add));
        List<Entry> found = new ArrayList<>();
        for (int readsLeft = READS_MAX * shards.size(); !readers.isEmpty(); ) {
            Reader latest = readers.remove();
            Entry entry = latest.unread().remove();
            if (wanted.test(entry)) {
                found.add(entry);
            }
            boolean needsRead = latest.unread().isEmpty() && latest.more();
            if (!latest.unread().isEmpty()) {
                readers.add(latest);
            }
            if (found.size() == search.limit() || (needsRead && readsLeft == 0)) {
                return new Page(found, needsRead || !readers.isEmpty() ? cursorAfter(entry) : "");
            } else if (needsRead) {
                readsLeft--;
                int limit = Math.min(READ_MAX, 4 * latest.asked());
                read(latest.shard(), search.withCursor(cursorAfter(entry)).withLimit(limit))
                        .ifPresent(readers::add);
            }
        }
        return new Page(found, "");
    }

    /** The jobs of one answer of a shard that have not been examined yet. */
    private record Reader(ShardId shard, Queue<Entry> unread, int asked, boolean more) {
        Position position() {
            return Position.of(unread.element().info());
        }
    }

    /** Returns a shard's answer, unless it has no job. */
    private Optional<Reader> read(ShardId shard, WorkflowSearch search) {
        JournalQueries.JobRows answer =
                Objects.requireNonNull(client.read(shard, Consistency.LINEARIZABLE, JournalQueries.JOBS, search));
        ValueText text = new ValueText(engine.catalog(), answer.sensitive());
        Queue<Entry> entries = new ArrayDeque<>();
        answer.rows().forEach(row -> entries.add(new Entry(row, text)));
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(new Reader(shard, entries, search.limit(), answer.more()));
    }

    private static String cursorAfter(Entry last) {
        return SearchPages.first(Stream.of(last.info()), 1, true).cursor();
    }
}
