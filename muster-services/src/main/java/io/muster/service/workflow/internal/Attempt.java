package io.muster.service.workflow.internal;

import io.muster.service.workflow.ActivityContext;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * The context of one attempt at an activity.
 *
 * @param key the identity of the step
 * @param attempt the number of the attempt
 * @param token the fencing token, or 0
 * @param workflowKey the key of the execution
 * @param transaction the connection of an SQL step, or null
 */
public record Attempt(
        String key,
        int attempt,
        long token,
        String workflowKey,
        @Nullable Connection transaction) implements ActivityContext {
    /** Returns this context with a connection. */
    public Attempt with(Connection connection) {
        return new Attempt(key, attempt, token, workflowKey, connection);
    }

    @Override
    public Connection connection() {
        if (transaction == null) {
            throw Refusals.misuse("this activity has no connection: declare it with sql = true");
        }
        return transaction;
    }
}
