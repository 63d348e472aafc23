package io.muster.service.workflow;

import java.sql.Connection;
import java.util.Optional;

/** Describes the attempt that the calling thread runs. Its methods throw outside an activity of a workflow. */
public interface ActivityContext {
    /** {@return the identity of this step, the same in all attempts: use it as the idempotency key of its effects} */
    String key();

    /** {@return the number of this attempt, from 1; a repetition after a crash keeps its number} */
    int attempt();

    /** {@return the fencing token of this node's leadership of the execution's shard; 0 on Temporal} */
    long token();

    /** {@return the key of the execution} */
    String workflowKey();

    /** {@return why the job has failed whose {@code onFailure} has enqueued this one; otherwise empty} */
    Optional<String> cause();

    /** {@return the connection of an activity with {@code sql = true}; it cannot be committed or closed} */
    Connection connection();

    /**
     * Stores the progress of this step for its next attempt, also after a crash, and for operators. Each call writes to
     * the log and waits, so call it about once a second at most. It does not extend the attempt's timeout.
     *
     * @param progress a value of an encodable class that is not generic, such as a number or a record
     * @throws io.muster.ServiceException with {@code CLOSED} if the attempt has been given up, and should end
     */
    void heartbeat(Object progress);

    /**
     * {@return the latest {@linkplain #heartbeat progress} that an attempt at this step has stored, or empty}
     *
     * @param <T> the type of the progress
     * @param type its class
     */
    <T> Optional<T> checkpoint(Class<T> type);
}
