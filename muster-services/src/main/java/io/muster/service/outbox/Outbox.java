package io.muster.service.outbox;

import java.sql.Connection;
import java.util.List;

/**
 * Makes calls depend on the commit of the caller's transaction. The methods of {@link OutboxWriter} join the JTA
 * transaction of the calling thread; {@link #on} joins that of a connection. Implementations are thread-safe.
 *
 * <pre>{@code
 * entityManager.persist(order);
 * outbox.start(Fulfilment.class, order.id(), order.id());
 * }</pre>
 */
public interface Outbox extends OutboxWriter {
    /**
     * {@return a writer for one transaction of a connection}
     *
     * @param connection a connection to Muster's database, with auto-commit off
     */
    ConnectionOutbox on(Connection connection);

    /**
     * Returns a page of the rows that the cluster has refused. The call needs no quorum.
     *
     * @param after the id of the last dead letter of the previous page, or the empty string
     * @param limit 1 to 1,000
     * @return the page, which is shorter than the limit only at the end
     * @throws IllegalArgumentException if the limit or the id is not valid
     */
    List<OutboxDeadLetter> deadLetters(String after, int limit);

    /**
     * Relays a dead letter again, and after it the later rows of its transaction.
     *
     * @param id its id
     * @return false if there is no such dead letter
     */
    boolean retry(String id);

    /**
     * Deletes a dead letter. The later rows of its transaction are then relayed.
     *
     * @param id its id
     * @return false if there is no such dead letter
     */
    boolean drop(String id);
}
