package io.muster.auth;

import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.wire.Tickets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The checks of the tickets in use. The transport thread changes them, and any thread may call {@link #accepted}. */
final class TicketChecks {
    private static final int SHARED_MAX = 512;
    /** How long a peer's claims are kept after it disconnects, so that they do not vanish during a reconnect. */
    private static final long CLAIMS_NANOS = Duration.ofSeconds(1).toNanos();

    private final AuthenticatorChain chain;
    private final InstantSource clock;
    private final Map<Tickets, TicketCheck> shared = new HashMap<>();
    private final Map<String, TicketCheck> byNode = new ConcurrentHashMap<>();

    TicketChecks(AuthenticatorChain chain, InstantSource clock) {
        this.chain = chain;
        this.clock = clock;
    }

    TicketCheck of(Tickets tickets, long now) {
        TicketCheck check = shared.get(tickets);
        if (check == null || isStale(check, now)) {
            check = new TicketCheck(tickets, chain, clock, now);
            if (shared.size() < SHARED_MAX) {
                shared.put(tickets, check);
            }
        }
        return check;
    }

    /**
     * Returns whether the periodic check of a node's credentials is overdue. An overdue check may have missed a
     * revocation.
     */
    private static boolean isStale(TicketCheck check, long now) {
        return now - check.polledAt() > TicketCheck.INTERVAL_NANOS;
    }

    /**
     * Registers {@code check}, a periodic verification of a node's credentials, so that {@link #accepted} reports its
     * result. If the node already has a valid, recently polled check, that one is kept unless {@code renewal} is true.
     */
    void publish(TicketCheck check, boolean renewal) {
        byNode.merge(
                check.tickets().nodeId(),
                check,
                (old, next) -> renewal || !old.isValid() || isStale(old, next.polledAt()) ? next : old);
    }

    void removeUnused(long now) {
        shared.values().removeIf(check -> isStale(check, now));
        byNode.values().removeIf(check -> now - check.polledAt() > CLAIMS_NANOS);
    }

    Optional<Accepted> accepted(String nodeId) {
        TicketCheck check = byNode.get(nodeId);
        return check != null && check.verdict() instanceof Accepted accepted ? Optional.of(accepted) : Optional.empty();
    }
}
