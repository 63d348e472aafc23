package io.muster.node.shutdown;

import io.muster.Host;
import io.muster.RequestException;
import io.muster.Requests;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.SystemThreads;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Finds out which peers are stopping too. A stopping node accepts no leadership, so nodes that stop together would
 * otherwise wait for each other's transfers. Used by the stopping thread only.
 */
public final class StoppingPeers {
    private static final String TOPIC = "muster.stopping";

    /**
     * The time that a stopping node waits for a leadership transfer before it asks a peer whether the peer is stopping
     * too. The question is repeated at the same interval. Most transfers finish within this time, so usually no peer is
     * asked.
     */
    private static final Duration PERIOD = Duration.ofMillis(250);

    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final Requests requests;
    private final NodeEnvironment environment;
    private final Map<String, CompletableFuture<byte[]>> answers = new HashMap<>();
    private final Map<String, Long> askAt = new HashMap<>();

    /**
     * Registers the request handler that tells other nodes whether this node is stopping, as reported by {@code
     * stopping}.
     */
    public StoppingPeers(Requests requests, NodeEnvironment environment, BooleanSupplier stopping) {
        this.requests = requests;
        this.environment = environment;
        requests.serve(TOPIC, body -> CompletableFuture.completedFuture(new byte[stopping.getAsBoolean() ? 1 : 0]));
    }

    /**
     * The keys of the peers that say that they are stopping, and of those that did not answer. The latter may have
     * stopped a moment ago, before this node has noticed it.
     */
    record Answers(Set<Long> stopping, Set<Long> silent) {}

    /** Asks peers whether they are stopping, and waits a second for their answers. */
    Answers askNow(List<String> peers, Host host) throws InterruptedException {
        Map<String, CompletableFuture<byte[]>> asked = new TreeMap<>();
        peers.forEach(peer -> asked.put(peer, ask(peer)));
        Answers found = new Answers(new HashSet<>(), new HashSet<>());
        for (Map.Entry<String, CompletableFuture<byte[]>> answer : asked.entrySet()) {
            try {
                if (host.await(answer.getValue(), ANSWER.multipliedBy(2)).length > 0) {
                    found.stopping.add(NodeKey.of(answer.getKey()));
                }
            } catch (ExecutionException | TimeoutException e) {
                // A version that does not serve TOPIC refuses the request. That shows that it is running, so it does
                // not count as silent.
                if (!(e.getCause() instanceof RequestException refused)
                        || refused.reason() == RequestException.Reason.UNREACHABLE
                        || refused.reason() == RequestException.Reason.NO_RESPONSE) {
                    found.silent.add(NodeKey.of(answer.getKey()));
                }
            }
        }
        return found;
    }

    private CompletableFuture<byte[]> ask(String peer) {
        return SystemThreads.asSystem(() -> requests.send(peer, TOPIC, new byte[0], ANSWER));
    }

    /**
     * Returns whether a peer has reported that it is shutting down. Until it has, this method periodically sends the
     * peer a query, without waiting for the reply. Always returns false for a peer whose Muster version does not
     * support the query.
     */
    public boolean contains(String peer) {
        CompletableFuture<byte[]> answer = answers.get(peer);
        boolean open = answer != null && !answer.isDone();
        if (answer != null && !open && !answer.isCompletedExceptionally() && answer.join().length > 0) {
            return true;
        }
        long now = environment.nanoTime();
        if (!open && now - askAt.computeIfAbsent(peer, first -> now + PERIOD.toNanos()) >= 0) {
            askAt.put(peer, now + PERIOD.toNanos());
            answers.put(peer, ask(peer));
        }
        return false;
    }
}
