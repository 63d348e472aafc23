package io.muster.service.workflow.internal;

import io.muster.service.internal.Names;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The order and the cursors of searches, which are the same in all engines so that their pages can be merged. */
public final class SearchPages {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    private SearchPages() {}

    /**
     * A place in a search. A later start comes first.
     *
     * @param started the start of an execution, in milliseconds
     * @param type the name of its workflow
     * @param key its key
     */
    public record Position(long started, String type, String key) implements Comparable<Position> {
        private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::started)
                .reversed()
                .thenComparing(Position::type)
                .thenComparing(Position::key);

        /** Returns the place of an execution. */
        public static Position of(WorkflowInfo info) {
            return new Position(info.started().toEpochMilli(), info.type(), info.key());
        }

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns a time in epoch milliseconds, rounded up, or {@code fallback} if it is null. */
    public static long millis(@Nullable Instant time, long fallback) {
        if (time == null) {
            return fallback;
        }
        return time.isBefore(Instant.EPOCH)
                ? 0
                : (time.isAfter(LATEST) ? LATEST : time.plusNanos(999_999)).toEpochMilli();
    }

    /** Returns the place after which the page of a search begins, or throws {@link IllegalArgumentException}. */
    public static Position after(WorkflowSearch search) {
        Position first = new Position(millis(search.before(), Long.MAX_VALUE) - 1, "", "");
        String cursor = search.cursor();
        if (cursor.isEmpty()) {
            return first;
        }
        String[] parts = ListCursors.partsOf(cursor);
        if (parts.length != 3 || !parts[0].matches("\\d{1,18}")) {
            throw new IllegalArgumentException("'" + Names.shown(cursor, 40)
                    + "' is not the cursor of a search: pass that of the previous page, or none for the first");
        }
        Position last = new Position(Long.parseLong(parts[0]), parts[1], parts[2]);
        return last.compareTo(first) > 0 ? last : first;
    }

    /** Sorts executions and returns the first page. {@code more} is true if the stream omits later matches. */
    public static WorkflowPage first(Stream<WorkflowInfo> executions, int limit, boolean more) {
        return ListCursors.cut(
                executions.sorted(Comparator.comparing(Position::of)).toList(),
                limit,
                more,
                last -> last.started().toEpochMilli() + "\0" + last.type() + '\0' + last.key());
    }
}
