package io.muster.service.workflow;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects a page of executions. Start from {@link #ALL}.
 *
 * @param type only this workflow, or null for all
 * @param state only this state, or null for all
 * @param keyPrefix only keys that start with this text
 * @param cursor the cursor of the previous page, or empty for the first
 * @param limit the maximum size of the page, 1 to 1,000
 */
public record WorkflowQuery(
        @Nullable String type, @Nullable WorkflowState state, String keyPrefix, String cursor, int limit) {
    /** The first 100 of all executions. */
    public static final WorkflowQuery ALL = new WorkflowQuery(null, null, "", "", 100);

    /**
     * Checks the limit.
     *
     * @throws IllegalArgumentException if it is out of range
     */
    public WorkflowQuery {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        Objects.requireNonNull(cursor, "cursor");
        if (limit < 1 || limit > 1000) {
            throw new IllegalArgumentException("a page of " + limit + " executions: use a limit of 1 to 1000");
        }
    }

    /**
     * {@return a copy for one workflow}
     *
     * @param value its name; null or empty for all
     */
    public WorkflowQuery withType(@Nullable String value) {
        return new WorkflowQuery(value == null || value.isEmpty() ? null : value, state, keyPrefix, cursor, limit);
    }

    /**
     * {@return a copy for one state}
     *
     * @param value the state; null for all
     */
    public WorkflowQuery withState(@Nullable WorkflowState value) {
        return new WorkflowQuery(type, value, keyPrefix, cursor, limit);
    }

    /**
     * {@return a copy for keys with a prefix}
     *
     * @param value the prefix; null or empty for all
     */
    public WorkflowQuery withKeyPrefix(@Nullable String value) {
        return new WorkflowQuery(type, state, Objects.requireNonNullElse(value, ""), cursor, limit);
    }

    /**
     * {@return a copy that continues after a page}
     *
     * @param value its cursor; null or empty for the first page
     */
    public WorkflowQuery withCursor(@Nullable String value) {
        return new WorkflowQuery(type, state, keyPrefix, Objects.requireNonNullElse(value, ""), limit);
    }

    /**
     * {@return a copy with another page size}
     *
     * @param value 1 to 1,000
     */
    public WorkflowQuery withLimit(int value) {
        return new WorkflowQuery(type, state, keyPrefix, cursor, value);
    }
}
