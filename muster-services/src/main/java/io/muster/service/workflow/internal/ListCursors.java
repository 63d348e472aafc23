package io.muster.service.workflow.internal;

import io.muster.service.internal.Names;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The order and the cursors of lists, which are the same in all engines so that their pages can be merged. */
public final class ListCursors {
    private ListCursors() {}

    /**
     * A place in a list.
     *
     * @param type the name of a workflow
     * @param key the key of an execution
     */
    public record Position(String type, String key) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            int byType = type.compareTo(other.type);
            return byType != 0 ? byType : key.compareTo(other.key);
        }
    }

    /** Returns the place after which a page begins, or throws {@link IllegalArgumentException}. */
    public static Position after(String cursor) {
        if (cursor.isEmpty()) {
            return new Position("", "");
        }
        String[] parts = partsOf(cursor);
        if (parts.length != 2) {
            throw new IllegalArgumentException("'" + Names.shown(cursor, 40)
                    + "' is not a cursor: pass that of the previous page, or none for the first");
        }
        return new Position(parts[0], parts[1]);
    }

    /** Sorts executions and returns the first page. {@code more} is true if the stream omits later matches. */
    public static WorkflowPage first(Stream<WorkflowInfo> executions, int limit, boolean more) {
        List<WorkflowInfo> found = executions
                .sorted(Comparator.comparing(WorkflowInfo::type).thenComparing(WorkflowInfo::key))
                .toList();
        return cut(found, limit, more, last -> last.type() + '\0' + last.key());
    }

    /** Splits a cursor into its parts. Returns an empty array if the text is not a cursor. */
    static String[] partsOf(String cursor) {
        return cursor.matches("[\\w-]+") && cursor.length() % 4 != 1
                ? new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8).split("\0", -1)
                : new String[0];
    }

    static WorkflowPage cut(List<WorkflowInfo> found, int limit, boolean more, Function<WorkflowInfo, String> place) {
        if (found.size() < limit || (found.size() == limit && !more)) {
            return new WorkflowPage(found, "");
        }
        byte[] cursor = place.apply(found.get(limit - 1)).getBytes(StandardCharsets.UTF_8);
        return new WorkflowPage(
                found.subList(0, limit), Base64.getUrlEncoder().withoutPadding().encodeToString(cursor));
    }
}
