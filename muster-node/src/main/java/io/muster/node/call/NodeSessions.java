package io.muster.node.call;

import io.muster.CommandId;
import io.muster.OverloadedException;
import io.muster.status.RefusalKind;
import java.time.Duration;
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
    private volatile @Nullable NodeSession spare;
    private long spareSince;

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

    /**
     * Releases the id of a write that has reached no log, and returns its refusal with an id of the spare session.
     *
     * <p>A caller may retry with the id of a refusal, but few do. While an id is reserved, the replicas keep all later
     * results of its session. The spare session has only those of such retries.
     *
     * @param timeout the idle time after which the replicas forget a session
     */
    public OverloadedException exchangeId(
            @Nullable NodeSession session, CommandId id, OverloadedException refusal, Duration timeout, long now) {
        if (session != null) {
            session.resolve(id.sequence());
        }
        return refusal.commandId().isEmpty()
                ? refusal
                : RefusalKind.of(refusal)
                        .overload(refusal.limit(), refusal.retryAfter().orElseThrow(), spareId(timeout, now));
    }

    private synchronized CommandId spareId(Duration timeout, long now) {
        NodeSession session = spare;
        if (session != null && session.state != NodeSession.State.GONE && now - spareSince < timeout.toNanos() / 4) {
            long number = session.draw();
            if (number != 0) {
                return new CommandId(session.id, number);
            }
        }
        NodeSession next = fresh();
        spare = next;
        spareSince = now;
        return new CommandId(next.id, next.draw());
    }

    /** Returns the session of the ids that refusals carry, or null before the first refusal. */
    public @Nullable NodeSession spare() {
        return spare;
    }

    private synchronized void replace(NodeSession used) {
        if (current == used) {
            current = fresh();
        }
    }
}
