package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.workflow.ActivityContext;
import java.sql.Connection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The context of one attempt at an activity.
 *
 * @param key the identity of the step
 * @param attempt the number of the attempt
 * @param token the fencing token, or 0
 * @param workflowKey the key of the execution
 * @param transaction the connection of an SQL step, or null
 * @param environment what the engine provides to the attempt
 */
public record Attempt(
        String key,
        int attempt,
        long token,
        String workflowKey,
        @Nullable Connection transaction,
        Environment environment)
        implements ActivityContext {
    /** The name under which the context of a job stores its {@link #cause}. */
    public static final String CAUSE = "muster.cause";

    /**
     * What an engine provides to an attempt.
     *
     * @param catalog the code of this node
     * @param context the values of the context carriers
     * @param checkpoints the storage of the step's progress
     * @param overload the wait of the attempt's writes
     */
    public record Environment(
            WorkflowCatalog catalog, Map<String, String> context, Checkpoints checkpoints, OverloadWait overload) {}

    /** The progress of one step. Implementations are thread-safe. */
    public interface Checkpoints {
        /** Returns the latest stored progress, or null. */
        @Nullable
        Bytes latest();

        /** Stores progress, or throws {@link io.muster.ServiceException} if the attempt was given up. */
        void store(Bytes progress);
    }

    /** Returns this context with a connection. */
    public Attempt with(Connection connection) {
        return new Attempt(key, attempt, token, workflowKey, connection, environment);
    }

    @Override
    public Optional<String> cause() {
        return Optional.ofNullable(environment.context().get(CAUSE));
    }

    @Override
    public Connection connection() {
        if (transaction == null) {
            throw Refusals.misuse("this activity has no connection: declare it with sql = true."
                    + " A test double also needs a database that answers");
        }
        return transaction;
    }

    @Override
    public void heartbeat(Object progress) {
        environment
                .checkpoints()
                .store(environment
                        .catalog()
                        .payloads()
                        .typed("the checkpoint", Objects.requireNonNull(progress, "progress")));
    }

    @Override
    public <T> Optional<T> checkpoint(Class<T> type) {
        return Optional.ofNullable(environment.checkpoints().latest())
                .map(bytes -> environment.catalog().payloads().checked("the checkpoint", type, bytes));
    }
}
