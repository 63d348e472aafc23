package io.muster.service.internal;

import java.util.Optional;

/** The starts of workflows and jobs that are committed to the outbox and not relayed yet. Thread-safe. */
public interface PendingStarts {
    /**
     * Asks the database for the start of an execution.
     *
     * @return the id of its row
     * @throws io.muster.ServiceException if the database fails
     */
    Optional<String> find(String type, String key);

    /** Returns whether this node has lately written a start that can replace a closed execution. It needs no query. */
    boolean mayReplace(String type, String key);
}
