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
    private final LinkedBlockingQueue<Drawn> refused = new LinkedBlockingQueue<>(REFUSED_MAX);
    private volatile NodeSession current;

    public NodeSessions(RandomGenerator random) {
        this.random = random;
        this.current = fresh();
    }

    private NodeSession fresh() {
        return new NodeSession(Math.max(1, random.nextLong() & Long.MAX_VALUE));
    }

    /** The session of new calls. */
    public NodeSession current() {
        return current;
    }

    /**
     * An id, and the session that it is of.
     *
     * @param session a session of this node
     * @param id of one logical call
     */
    public record Drawn(NodeSession session, CommandId id) {}

    /** Draws an id that nobody else has. */
    public Drawn draw() {
        while (true) {
            NodeSession session = current;
            if (session.state != NodeSession.State.GONE) {
                long number = session.draw();
                if (number != 0) {
                    return new Drawn(session, new CommandId(session.id, number));
                }
                session.advance();
                number = session.draw();
                if (number != 0) {
                    return new Drawn(session, new CommandId(session.id, number));
                }
            }
            replace(session);
        }
    }

    /** A call was refused before it got to the loop: its caller may repeat it for a while, so its id stays open. */
    public void refused(@Nullable NodeSession session, CommandId id, boolean retryable) {
        if (session != null && !(retryable && refused.offer(new Drawn(session, id)))) {
            session.resolve(id.sequence());
        }
    }

    /** Takes what was refused since the last call. */
    public void takeRefused(Consumer<Drawn> scheduler) {
        for (Drawn next = refused.poll(); next != null; next = refused.poll()) {
            scheduler.accept(next);
        }
    }

    /** Draws an id and uses it at once: whoever brings it later repeats that call. */
    public Drawn drawForUse() {
        Drawn drawn = draw();
        boolean first = drawn.session().claim(drawn.id().sequence());
        if (!first) {
            throw new IllegalStateException("number " + drawn.id() + " was used before it was drawn");
        }
        return drawn;
    }

    private synchronized void replace(NodeSession used) {
        if (current == used) {
            current = fresh();
        }
    }
}
