package io.muster.service.workflow;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects a page of executions, the latest start first. Start from {@link #ALL}.
 *
 * @param type only this workflow, or null for all
 * @param state only this state, or null for all
 * @param attributes only executions that have all these {@linkplain StartOptions#withAttribute attributes}
 * @param since only executions that started at this time or later, or null
 * @param before only executions that started before this time, or null
 * @param cursor the cursor of the previous page, or empty for the first
 * @param limit the maximum size of the page, 1 to 1,000
 */
public record WorkflowSearch(
        @Nullable String type,
        @Nullable WorkflowState state,
        SortedMap<String, String> attributes,
        @Nullable Instant since,
        @Nullable Instant before,
        String cursor,
        int limit) {
    /** The 100 latest of all executions. */
    public static final WorkflowSearch ALL =
            new WorkflowSearch(null, null, Collections.emptySortedMap(), null, null, "", 100);

    /** What {@link Workflows#applyToAll} does to each execution that a search finds. */
    public enum Action {
        /** {@link WorkflowExecution#retry()}, for failed and parked executions. */
        RETRY,
        /**
         * {@link WorkflowExecution#cancel}, for open executions. One that was cancelled before is skipped, unless it is
         * parked.
         */
        CANCEL,
        /** {@link WorkflowExecution#terminate}, for open executions. */
        TERMINATE
    }

    /**
     * The number of executions of one workflow in one state.
     *
     * @param type the name of the workflow
     * @param state the state
     * @param count the number, at least 1
     */
    public record Count(String type, WorkflowState state, long count) {}

    /**
     * What an action has done to the executions of a search so far.
     *
     * @param matched the executions in a state that the action applies to
     * @param changed those that have accepted it; 0 in a dry run
     * @param refused those that have not; a dry run counts those that a retry would leave out, such as failed children
     * @param examples the first 100 matches as {@code type/key} in a dry run; otherwise the first 100 refusals
     * @param cursor continues the search; empty at its end
     */
    public record Progress(long matched, long changed, long refused, List<String> examples, String cursor) {
        /** Copies the list. */
        public Progress {
            examples = List.copyOf(examples);
        }

        /**
         * {@return the sum of this progress and that of the next page}
         *
         * @param page the progress of the next page
         */
        public Progress plus(Progress page) {
            List<String> first = Stream.concat(examples.stream(), page.examples.stream())
                    .limit(100)
                    .toList();
            return new Progress(
                    matched + page.matched, changed + page.changed, refused + page.refused, first, page.cursor);
        }
    }

    /**
     * Checks the limit.
     *
     * @throws IllegalArgumentException if it is out of range
     */
    public WorkflowSearch {
        Objects.requireNonNull(cursor, "cursor");
        SortedMap<String, String> copy = new TreeMap<>();
        copy.putAll(attributes);
        attributes = Collections.unmodifiableSortedMap(copy);
        if (limit < 1 || limit > 1000) {
            throw new IllegalArgumentException("a page of " + limit + " executions: use a limit of 1 to 1000");
        }
    }

    /**
     * {@return a copy for one workflow}
     *
     * @param value its name; null or empty for all
     */
    public WorkflowSearch withType(@Nullable String value) {
        return new WorkflowSearch(
                value == null || value.isEmpty() ? null : value, state, attributes, since, before, cursor, limit);
    }

    /**
     * {@return a copy for one state}
     *
     * @param value the state; null for all
     */
    public WorkflowSearch withState(@Nullable WorkflowState value) {
        return new WorkflowSearch(type, value, attributes, since, before, cursor, limit);
    }

    /**
     * {@return a copy that also requires an attribute}
     *
     * @param name its name
     * @param value its text must be equal to that of the execution's value
     */
    public WorkflowSearch withAttribute(String name, Object value) {
        return new WorkflowSearch(
                type, state, StartOptions.with(attributes, name, value), since, before, cursor, limit);
    }

    /**
     * {@return a copy for executions that started at a time or later}
     *
     * @param value the time; null for no bound
     */
    public WorkflowSearch withSince(@Nullable Instant value) {
        return new WorkflowSearch(type, state, attributes, value, before, cursor, limit);
    }

    /**
     * {@return a copy for executions that started before a time}
     *
     * @param value the time; null for no bound
     */
    public WorkflowSearch withBefore(@Nullable Instant value) {
        return new WorkflowSearch(type, state, attributes, since, value, cursor, limit);
    }

    /**
     * {@return a copy that continues after a page}
     *
     * @param value its cursor; null or empty for the first page
     */
    public WorkflowSearch withCursor(@Nullable String value) {
        return new WorkflowSearch(type, state, attributes, since, before, Objects.requireNonNullElse(value, ""), limit);
    }

    /**
     * {@return a copy with another page size}
     *
     * @param value 1 to 1,000
     */
    public WorkflowSearch withLimit(int value) {
        return new WorkflowSearch(type, state, attributes, since, before, cursor, value);
    }
}
