package io.muster.service.internal;

import java.util.Optional;

/** The starts of workflows and jobs that are committed to the outbox and not relayed yet. Thread-safe. */
public interface PendingStarts {
    /**
     * Looks in the database for a pending start of an execution.
     *
     * @return the id of its outbox row, or empty if there is none
     * @throws io.muster.ServiceException if the database fails
     */
    Optional<String> find(String type, String key);

    /**
     * Returns whether this node has recently written a start that can replace a closed execution. It does not query the
     * database.
     */
    boolean mayReplace(String type, String key);
}
