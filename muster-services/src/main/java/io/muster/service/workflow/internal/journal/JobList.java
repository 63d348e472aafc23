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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists the jobs of all shards with their arguments, the latest first. Arguments are not indexed, so one call examines
 * a bounded number of jobs. This class is thread-safe.
 */
public record JobList(JournalEngine engine, PartClient<JournalState, JournalCommand, JournalReply> client) {
    /** How often one call reads each shard. */
    private static final int READS_MAX = 5;

    /** The jobs that a read asks for, if the first has not filled the page. */
    private static final int LATER_READ = 500;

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
        List<Entry> found = new ArrayList<>();
        Page read = read(search);
        for (int reads = 1; ; reads++) {
            for (Entry entry : read.entries()) {
                if (found.size() == search.limit()) {
                    return new Page(found, cursorAfter(found.getLast()));
                } else if (wanted.test(entry)) {
                    found.add(entry);
                }
            }
            if (read.cursor().isEmpty() || found.size() == search.limit() || reads == READS_MAX) {
                return new Page(found, read.cursor());
            }
            read = read(search.withCursor(read.cursor()).withLimit(LATER_READ));
        }
    }

    /** Merges one answer of each shard, up to the first place at which a shard has left jobs out. */
    private Page read(WorkflowSearch search) {
        List<Entry> all = new ArrayList<>();
        List<Entry> ends = new ArrayList<>();
        for (ShardId shard : engine.shards()) {
            JournalQueries.JobRows answer =
                    Objects.requireNonNull(client.read(shard, Consistency.LINEARIZABLE, JournalQueries.JOBS, search));
            ValueText text = new ValueText(engine.catalog(), answer.sensitive());
            answer.rows().forEach(row -> all.add(new Entry(row, text)));
            if (answer.more()) {
                ends.add(all.getLast());
            }
        }
        Comparator<Entry> order = Comparator.comparing(entry -> Position.of(entry.info()));
        Entry end = ends.stream().min(order).orElse(null);
        return new Page(
                all.stream()
                        .filter(entry -> end == null || order.compare(entry, end) <= 0)
                        .sorted(order)
                        .toList(),
                end == null ? "" : cursorAfter(end));
    }

    private static String cursorAfter(Entry last) {
        return SearchPages.first(Stream.of(last.info()), 1, true).cursor();
    }
}
