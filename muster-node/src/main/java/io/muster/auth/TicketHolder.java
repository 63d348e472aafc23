package io.muster.auth;

import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Refused;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.wire.LinkFrames;
import io.muster.wire.Tickets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The tickets that a node has shown on one connection. A renewal takes over only when it is accepted, so a wrong one
 * does no harm before the previous tickets expire. It is confined to the transport thread.
 */
public final class TicketHolder {
    private final TicketChecks checks;
    private TicketCheck current;
    private TicketCheck latest;

    TicketHolder(TicketChecks checks, Tickets tickets, long now) {
        this.checks = checks;
        this.current = checks.of(tickets, now);
        this.latest = current;
    }

    /** Returns the id of the node that presented these credentials. */
    public String nodeId() {
        return current.tickets().nodeId();
    }

    /**
     * Starts verifying new authentication tickets from the same peer. Its previous tickets, while valid, stay in force
     * until the new ones are accepted.
     */
    public void renew(Tickets tickets, long now) {
        adopt();
        latest = checks.of(tickets, now);
    }

    /**
     * Verifies the peer's credentials (tickets) again if that is due, and returns the current verdict. Returns null
     * until the first verification has finished.
     */
    public @Nullable Verdict poll(long now) {
        adopt();
        current.poll(now);
        latest.poll(now);
        Verdict verdict = current.isDecided() ? current.verdict() : null;
        if (verdict instanceof Accepted) {
            checks.publish(current, false);
        }
        return verdict;
    }

    private void adopt() {
        if (latest != current && latest.isValid()) {
            current = latest;
            checks.publish(current, true);
        } else if (latest.isDecided() && !current.isValid()) {
            current = latest;
        }
    }

    /**
     * Returns why the peer's most recent authentication tickets were rejected, or null if they were accepted or have
     * not been checked yet.
     */
    public @Nullable String refusal() {
        return latest.isDecided() && latest.verdict() instanceof Refused refused
                ? LinkFrames.printable(refused.reason())
                : null;
    }

    /** Returns a future that completes when the peer's most recent authentication tickets have been checked. */
    public CompletableFuture<?> decided() {
        return latest.running();
    }
}
