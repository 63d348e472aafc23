package io.muster.node.call;

import io.muster.CommandId;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current session of this node in one group, and replaces it when it is exhausted or expired.
 *
 * <p>Thread-safe.
 */
public final class NodeSessions {
    private static final int REFUSED_MAX = 1 << 14;

    private final RandomGenerator random;
    private final LinkedBlockingQueue<Allocation> refused = new LinkedBlockingQueue<>(REFUSED_MAX);
    private volatile NodeSession current;

    public NodeSessions(RandomGenerator random) {
        this.random = random;
        this.current = fresh();
    }

    private NodeSession fresh() {
        return new NodeSession(Math.max(1, random.nextLong() & Long.MAX_VALUE));
    }

    /** Returns the deduplication session from which new writes get their command ids. */
    public NodeSession current() {
        return current;
    }

    /** An allocated command id, together with the deduplication session that issued it. */
    public record Allocation(NodeSession session, CommandId id) {}

    /** Allocates a unique command id. */
    public Allocation allocate() {
        while (true) {
            NodeSession session = current;
            if (session.state != NodeSession.State.GONE) {
                long number = session.draw();
                if (number != 0) {
                    return new Allocation(session, new CommandId(session.id, number));
                }
                session.advance();
                number = session.draw();
                if (number != 0) {
                    return new Allocation(session, new CommandId(session.id, number));
                }
            }
            replace(session);
        }
    }

    /**
     * Handles the command id of a write that was rejected before it reached the event loop.
     *
     * <p>If the write is retryable, the id stays reserved so that the caller can use it again, and is queued for {@link
     * #takeRefused}. If the write is not retryable or the queue is full, the id is released immediately.
     */
    public void refused(@Nullable NodeSession session, CommandId id, boolean retryable) {
        if (session != null && !(retryable && refused.offer(new Allocation(session, id)))) {
            session.resolve(id.sequence());
        }
    }

    /**
     * Drains the queue of command ids that are kept reserved in case a rejected write is retried. Each id is passed to
     * {@code scheduler}, which must arrange for the id to be released later.
     */
    public void takeRefused(Consumer<Allocation> scheduler) {
        for (Allocation next = refused.poll(); next != null; next = refused.poll()) {
            scheduler.accept(next);
        }
    }

    /** Allocates a command id and marks it as used, so that any later call with it counts as a retry. */
    public Allocation allocateAndClaim() {
        Allocation allocation = allocate();
        boolean first = allocation.session().claim(allocation.id().sequence());
        if (!first) {
            throw new IllegalStateException("number " + allocation.id() + " was used before it was drawn");
        }
        return allocation;
    }

    private synchronized void replace(NodeSession used) {
        if (current == used) {
            current = fresh();
        }
    }
}
