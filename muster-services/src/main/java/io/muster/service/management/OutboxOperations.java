package io.muster.service.management;

import io.muster.service.internal.operations.Operation;
import io.muster.service.outbox.OutboxDeadLetter;
import java.util.List;

/**
 * Resolves the dead letters of the outbox through the management API. Each call throws {@link ManagementException} if
 * it fails. This class is thread-safe.
 *
 * @see ManagementClient#outboxOperations
 */
public final class OutboxOperations {
    private final Endpoints endpoints;

    OutboxOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /**
     * {@return up to 1,000 dead letters}
     *
     * @param after the id of the last one of the previous page, or the empty string
     */
    public List<OutboxDeadLetter> deadLetters(String after) {
        return endpoints.list(OutboxDeadLetter.class, Operation.OUTBOX_DEAD_LETTERS.with(after, 1000));
    }

    /**
     * Relays a dead letter again.
     *
     * @param id its id
     */
    public void retry(String id) {
        endpoints.run(Operation.OUTBOX_RETRY.with(id));
    }

    /**
     * Deletes a dead letter, which releases the later rows of its transaction.
     *
     * @param id its id
     */
    public void drop(String id) {
        endpoints.run(Operation.OUTBOX_DROP.with(id));
    }
}
