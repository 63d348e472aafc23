package io.muster.auth;

import io.muster.codes.NodeCodes;
import io.muster.duty.GuardedCalls;
import io.muster.raft.Payload;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.wire.Tickets;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Calls the authenticators of a node in order, and reports their failures. Each has its own threads, so one that hangs
 * does not keep a preceding one from revoking a ticket. This class is thread-safe.
 */
final class AuthenticatorChain {
    private static final long WARNING_NANOS = Duration.ofSeconds(30).toNanos();

    private record Guarded(PeerAuthenticator code, GuardedCalls calls) {}

    private record Warning(String text, long at) {}

    private final List<Guarded> chain;
    private final LongAdder failures = new LongAdder();
    private final Map<Guarded, Map<String, Payload>> supplied = Collections.synchronizedMap(new IdentityHashMap<>());
    private volatile @Nullable Warning warning;

    AuthenticatorChain(List<PeerAuthenticator> authenticators, Duration timeout, Executor context) {
        this.chain = authenticators.stream()
                .map(code -> new Guarded(code, new GuardedCalls("muster-tickets", timeout, context)))
                .toList();
    }

    /**
     * Passes a peer's credentials to each authenticator in turn. The result is the first refusal or failure, or else an
     * acceptance with the earliest expiry and the merged claims.
     */
    CompletableFuture<Verdict> authenticate(Tickets tickets) {
        CompletableFuture<Verdict> result = CompletableFuture.completedFuture(new Accepted(Instant.MAX));
        for (Guarded each : chain) {
            result = result.thenCompose(verdict -> verdict instanceof Accepted before
                    ? call(each, tickets.nodeId(), () -> authenticate(each.code(), tickets, before))
                    : CompletableFuture.completedFuture(verdict));
        }
        return result;
    }

    private static Verdict authenticate(PeerAuthenticator code, Tickets tickets, Accepted before) throws Exception {
        Map<String, byte[]> copies = new TreeMap<>();
        tickets.byName().forEach((name, ticket) -> copies.put(name, ticket.toArray()));
        Verdict verdict = code.authenticate(new PeerAuthenticator.Peer(tickets.nodeId(), copies, before.claims()));
        if (!(verdict instanceof Accepted accepted)) {
            return verdict;
        }
        Map<String, List<String>> claims = new TreeMap<>(before.claims());
        claims.putAll(accepted.claims());
        return new Accepted(before.expiry().isBefore(accepted.expiry()) ? before.expiry() : accepted.expiry(), claims);
    }

    /** Collects this node's tickets (credentials). If an authenticator fails, its previous tickets are used. */
    CompletableFuture<Tickets> tickets(String nodeId) {
        CompletableFuture<?>[] calls = chain.stream()
                .map(each -> call(each, "", () -> supply(each.code(), nodeId))
                        .thenAccept(tickets -> supplied.put(each, tickets)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).handle((_, _) -> combine(nodeId));
    }

    private static Map<String, Payload> supply(PeerAuthenticator code, String nodeId) throws Exception {
        Map<String, Payload> copies = new TreeMap<>();
        code.tickets(nodeId).forEach((name, ticket) -> copies.put(name, Payload.wrap(ticket.clone())));
        return new Tickets(nodeId, copies).byName();
    }

    private Tickets combine(String nodeId) {
        Tickets combined = new Tickets(nodeId, Map.of());
        for (Guarded each : chain) {
            Map<String, Payload> all = new TreeMap<>(combined.byName());
            try {
                supplied.getOrDefault(each, Map.of()).forEach((name, ticket) -> {
                    if (all.put(name, ticket) != null) {
                        throw new IllegalArgumentException("another authenticator has a ticket named '" + name + "'");
                    }
                });
                combined = new Tickets(nodeId, all);
            } catch (IllegalArgumentException e) {
                report(each, e);
            }
        }
        return combined;
    }

    private <T> CompletableFuture<T> call(Guarded authenticator, String subject, Callable<T> code) {
        return authenticator.calls().call(subject, code).whenComplete((_, failure) -> {
            if (failure != null) {
                report(authenticator, failure);
            }
        });
    }

    private void report(Guarded authenticator, Throwable failure) {
        if (warning() == null) {
            String text = NodeCodes.AUTHENTICATOR_FAILED + " the authenticator "
                    + authenticator.code().getClass().getName() + " failed ("
                    + authenticator.calls().describe(failure) + "): repair it before the accepted tickets expire";
            warning = new Warning(text, System.nanoTime());
            System.getLogger("io.muster.auth").log(Level.WARNING, text, failure);
        }
        failures.increment();
    }

    /** Returns the warning about an authenticator that failed in the last 30 seconds, or null. */
    @Nullable
    String warning() {
        Warning last = warning;
        return last != null && System.nanoTime() - last.at() < WARNING_NANOS ? last.text() : null;
    }

    long failures() {
        return failures.sum();
    }
}
