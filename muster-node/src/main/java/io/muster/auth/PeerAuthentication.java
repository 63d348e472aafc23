package io.muster.auth;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.ClientIds;
import io.muster.config.SecurityKeys;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.wire.Tickets;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tickets of one node and the checks of its peers. It outlives the transports of a starting node, which use it from
 * one thread at a time. Any thread may read claims, warnings and metrics.
 */
public final class PeerAuthentication {
    private final String nodeId;
    private final boolean required;
    private final InstantSource clock;
    private final @Nullable JwtAuthenticator jwt;
    private final AuthenticatorChain chain;
    private final TicketChecks checks;
    private final LongAdder renewals = new LongAdder();
    private CompletableFuture<Tickets> loading;
    private long loadedAt;
    private @Nullable Tickets own;
    private @Nullable TicketHolder self;
    private volatile @Nullable String ownRefusal;
    private volatile long unverified;

    /**
     * Sets up the JWT authenticator, if configured, and the custom ones. Starts loading the credentials (tickets) that
     * this node presents to peers.
     *
     * @param context runs a task on the calling thread, in the application's context
     */
    public PeerAuthentication(
            MusterConfig config, List<PeerAuthenticator> custom, InstantSource clock, Executor context, long now)
            throws JwtException {
        this.nodeId = ClientIds.nameOf(config.node().id());
        this.required = !mode(config).equals("optional");
        this.clock = clock;
        this.jwt = JwtAuthenticator.isConfigured(config) ? new JwtAuthenticator(config, clock) : null;
        List<PeerAuthenticator> all = new ArrayList<>(custom);
        if (jwt != null) {
            all.addFirst(jwt);
        }
        if (all.isEmpty()) {
            throw new JwtException("muster.auth.tickets: '" + mode(config)
                    + "' needs an authenticator: set muster.auth.jwt.keys-file, or provide a PeerAuthenticator");
        }
        this.chain = new AuthenticatorChain(all, config.limits().handshakeTimeout(), context);
        this.checks = new TicketChecks(chain, clock);
        this.loading = chain.tickets(nodeId);
        this.loadedAt = now;
    }

    /** Returns whether the node authenticates its peers with tickets, such as JWTs. */
    public static boolean isEnabled(MusterConfig config, List<PeerAuthenticator> custom) {
        return mode(config).equals("auto")
                ? !custom.isEmpty() || JwtAuthenticator.isConfigured(config)
                : !mode(config).equals("off");
    }

    private static String mode(MusterConfig config) {
        return config.get(SecurityKeys.TICKETS);
    }

    /**
     * Waits at most two seconds until this node's own credentials are verified, so that the application can read their
     * claims right after startup.
     */
    public void awaitOwnClaims(LongSupplier nanoClock) {
        awaitBriefly(loading);
        poll(nanoClock.getAsLong());
        if (self != null) {
            awaitBriefly(self.decided());
            poll(nanoClock.getAsLong());
        }
    }

    private static void awaitBriefly(CompletableFuture<?> future) {
        future.handle((_, _) -> true)
                .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                .join();
    }

    /** Returns true if a peer without valid credentials is refused, and false if it is admitted with a warning. */
    public boolean isRequired() {
        return required;
    }

    /**
     * Returns the credentials (tickets) that this node presents to peers, or null if they have not been loaded yet. The
     * same instance is returned until they change.
     */
    public @Nullable Tickets own() {
        return own;
    }

    /**
     * Starts verifying the credentials (tickets) that a peer has presented on a new connection. The caller polls the
     * returned holder for the verdict.
     */
    public TicketHolder check(Tickets tickets, long now) {
        return new TicketHolder(checks, tickets, now);
    }

    /**
     * Renews and verifies this node's own credentials without blocking. Also stops rechecking peer credentials that no
     * connection uses.
     *
     * <p>Call {@link TicketHolder#poll} for every connection first, because that marks its peer's credentials as used.
     */
    public void poll(long now) {
        if (loading.state() == Future.State.SUCCESS && !loading.resultNow().equals(own)) {
            own = loading.resultNow();
            if (self == null) {
                self = check(own, now);
            } else {
                self.renew(own, now);
                renewals.increment();
            }
        }
        if (loading.isDone() && now - loadedAt >= TicketCheck.INTERVAL_NANOS) {
            loadedAt = now;
            loading = chain.tickets(nodeId);
        }
        if (self != null) {
            self.poll(now);
            reportOwn(self.refusal());
        }
        checks.removeUnused(now);
    }

    private void reportOwn(@Nullable String reason) {
        String text = reason == null
                ? null
                : NodeCodes.TICKET_NOT_VALID + " the ticket of node " + nodeId + " is not valid: " + reason;
        if (text != null && ownRefusal == null) {
            System.getLogger("io.muster.auth").log(Level.WARNING, text);
        }
        ownRefusal = text;
    }

    /** Records the number of established connections whose peer has not presented valid credentials (tickets). */
    public void unverified(long connections) {
        unverified = connections;
    }

    /** Returns the claims from a node's verified credentials, or an empty map if it has no valid credentials. */
    public Map<String, List<String>> claims(String id) {
        return checks.accepted(ClientIds.nameOf(id)).map(Accepted::claims).orElse(Map.of());
    }

    /** Returns the current authentication warnings for the operator. */
    public Stream<String> warnings() {
        String optional = NodeCodes.TICKETS_NOT_ENFORCED
                + " muster.auth.tickets is optional, so nodes without a valid ticket can still"
                + " connect. Remove the key once all nodes have tickets";
        return Stream.concat(
                Stream.of(required ? null : optional, ownRefusal, chain.warning())
                        .filter(Objects::nonNull),
                jwt == null ? Stream.empty() : jwt.warnings());
    }

    /**
     * Returns the gauges for credential expiry, renewals, authenticator failures and unverified connections, by metric
     * name.
     */
    public Map<String, LongSupplier> gauges() {
        return Map.of(
                "muster_ticket_expiry_seconds", this::secondsUntilExpiry,
                "muster_ticket_renewals_total", renewals::sum,
                "muster_ticket_failures_total", chain::failures,
                "muster_ticket_unverified_connections", () -> unverified);
    }

    private long secondsUntilExpiry() {
        return checks.accepted(nodeId)
                .map(accepted ->
                        accepted.expiry().getEpochSecond() - clock.instant().getEpochSecond())
                .orElse(0L);
    }
}
