package io.muster.auth;

import io.muster.codes.NodeCodes;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Refused;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.wire.Tickets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The repeated check of one node's tickets, shared by all connections that have shown them. The transport thread polls
 * it, and any thread may read the verdict.
 */
final class TicketCheck {
    static final long INTERVAL_NANOS = Duration.ofMillis(400).toNanos();

    private final Tickets tickets;
    private final AuthenticatorChain chain;
    private final InstantSource clock;
    private CompletableFuture<?> running;
    private long startedAt;
    private long polledAt;
    private volatile @Nullable Verdict verdict;

    TicketCheck(Tickets tickets, AuthenticatorChain chain, InstantSource clock, long now) {
        this.tickets = tickets;
        this.chain = chain;
        this.clock = clock;
        this.polledAt = now;
        this.running = start(now);
    }

    private CompletableFuture<?> start(long now) {
        startedAt = now;
        return chain.authenticate(tickets).whenComplete((next, failure) -> {
            if (failure == null) {
                verdict = next;
            } else if (verdict == null) {
                // The peer reads this, and the exception may have details that it must not see.
                verdict = new Refused("an authenticator failed: see " + NodeCodes.AUTHENTICATOR_FAILED
                        + " in the log of the refusing node");
            }
        });
    }

    void poll(long now) {
        polledAt = now;
        if (now - startedAt >= INTERVAL_NANOS && running.isDone()) {
            running = start(now);
        }
    }

    long polledAt() {
        return polledAt;
    }

    Tickets tickets() {
        return tickets;
    }

    CompletableFuture<?> running() {
        return running;
    }

    boolean isDecided() {
        return verdict != null;
    }

    /**
     * Returns the authenticators' latest decision on the node's credentials. Returns a refusal if they have not decided
     * yet, or if their acceptance has expired.
     */
    Verdict verdict() {
        Verdict last = verdict;
        if (last instanceof Accepted accepted && !clock.instant().isBefore(accepted.expiry())) {
            return new Refused("the ticket expired at " + accepted.expiry() + ": renew it, or correct the clock");
        }
        return last == null ? new Refused("the authenticators have not answered yet") : last;
    }

    boolean isValid() {
        return verdict() instanceof Accepted;
    }
}
