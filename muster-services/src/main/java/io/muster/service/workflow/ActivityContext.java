package io.muster.service.workflow;

import java.sql.Connection;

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

    /** {@return the connection of an activity with {@code sql = true}; it cannot be committed or closed} */
    Connection connection();
}
