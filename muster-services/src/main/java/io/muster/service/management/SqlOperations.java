package io.muster.service.management;

import io.muster.service.internal.operations.Operation;
import java.time.Instant;
import java.util.List;

/**
 * Shows where the database is ahead of a restored cluster, through the management API. Each call throws {@link
 * ManagementException} if it fails. This class is thread-safe.
 *
 * @see ManagementClient#sqlOperations
 */
public final class SqlOperations {
    private final Endpoints endpoints;

    /**
     * An execution or entity whose SQL steps have committed after the backup.
     *
     * @param id the id of this entry
     * @param kind {@code execution}, {@code entity}, or {@code row} for a step that has not recorded its owner
     * @param type the name of the workflow, job or entity type; empty for a row
     * @param key the key of the execution, the id of the entity, or the key of the row in {@code muster_effect}
     * @param committed when the last of these steps began
     * @param lost whether it is an execution that the cluster does not have
     */
    public record Ahead(String id, String kind, String type, String key, Instant committed, boolean lost) {}

    SqlOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /**
     * {@return up to 1,000 entries}
     *
     * @param after the id of the last one of the previous page, or the empty string
     */
    public List<Ahead> ahead(String after) {
        return endpoints.list(Ahead.class, Operation.SQL_AHEAD.with(after, 1000));
    }

    /**
     * Removes an entry. A new execution with its key then runs its SQL steps.
     *
     * @param id its id, or {@code all}
     */
    public void dismiss(String id) {
        endpoints.run(Operation.SQL_AHEAD_DISMISS.with(id));
    }
}
