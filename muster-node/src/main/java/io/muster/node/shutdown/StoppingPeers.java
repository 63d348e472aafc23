package io.muster.node.shutdown;

import io.muster.Host;
import io.muster.RequestException.Reason;
import io.muster.Requests;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.SystemThreads;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Finds out which peers are stopping too. A stopping node accepts no leadership, so nodes that stop together would
 * otherwise wait for each other's transfers. Used by the stopping thread only.
 */
public final class StoppingPeers {
    private static final Question<Empty, Boolean> STOPS = new Question<>("muster.stopping", Body.EMPTY, Body.FLAG);

    /**
     * The time that a stopping node waits for a leadership transfer before it asks a peer whether the peer is stopping
     * too. The question is repeated at the same interval. Most transfers finish within this time, so usually no peer is
     * asked.
     */
    private static final Duration PERIOD = Duration.ofMillis(250);

    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final Requests requests;
    private final NodeEnvironment environment;
    private final Map<String, Asked<Boolean>> answers = new HashMap<>();
    private final Map<String, Long> askAt = new HashMap<>();

    /**
     * Registers the request handler that tells other nodes whether this node is stopping, as reported by {@code
     * stopping}.
     */
    public StoppingPeers(Requests requests, NodeEnvironment environment, BooleanSupplier stopping) {
        this.requests = requests;
        this.environment = environment;
        STOPS.serve(requests, _ -> stopping.getAsBoolean());
    }

    /**
     * The keys of the peers that say that they are stopping, and of those that did not answer. The latter may have
     * stopped a moment ago, before this node has noticed it.
     */
    record Answers(Set<Long> stopping, Set<Long> silent) {}

    /** Asks peers whether they are stopping, and waits a second for their answers. */
    Answers askNow(List<String> peers, Host host) throws InterruptedException {
        Answers found = new Answers(new HashSet<>(), new HashSet<>());
        for (Asked<Boolean> asked : peers.stream().map(this::ask).toList()) {
            Reply<Boolean> reply = asked.await(host, ANSWER.multipliedBy(2));
            if (reply.answer().orElse(false)) {
                found.stopping.add(NodeKey.of(asked.member()));
            } else if (reply.isSilent(Reason.UNREACHABLE) || reply.isSilent(Reason.NO_RESPONSE)) {
                // Any other failure shows that the peer is running.
                found.silent.add(NodeKey.of(asked.member()));
            }
        }
        return found;
    }

    private Asked<Boolean> ask(String peer) {
        return SystemThreads.asSystem(() -> STOPS.ask(requests, peer, Empty.VALUE, ANSWER));
    }

    /**
     * Returns whether a peer has reported that it is shutting down. Until it has, this method periodically sends the
     * peer a query, without waiting for the reply.
     */
    public boolean contains(String peer) {
        Asked<Boolean> answer = answers.get(peer);
        boolean open = answer != null && !answer.isDone();
        if (answer != null && !open && answer.now().answer().orElse(false)) {
            return true;
        }
        long now = environment.nanoTime();
        if (!open && now - askAt.computeIfAbsent(peer, _ -> now + PERIOD.toNanos()) >= 0) {
            askAt.put(peer, now + PERIOD.toNanos());
            answers.put(peer, ask(peer));
        }
        return false;
    }
}
