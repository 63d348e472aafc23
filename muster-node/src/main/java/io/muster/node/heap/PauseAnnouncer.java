package io.muster.node.heap;

import io.muster.Requests;
import io.muster.node.call.LoopRequest;
import io.muster.node.clock.TickClock;
import io.muster.node.components.NodeComponents;
import io.muster.node.peer.MemberInfo;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.raft.Input;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Tells the members that this process is about to pause, and makes this node wait for a member that does the same. A
 * pause then changes no leader, so running work stays where it is. A member of the previous release does not wait.
 * This class is thread-safe.
 */
public final class PauseAnnouncer {
    private static final Question<Pause, String> PAUSE =
            new Question<>("muster.pause", Body.json(Pause.class), Body.TEXT);
    private static final Duration ANSWER = Duration.ofMillis(500);

    /** The longest pause. A member whose machine fails in its pause is replaced only afterwards. */
    private static final Duration PAUSE_MAX = Duration.ofMinutes(2);

    private final NodeComponents parts;
    private final Requests requests;
    private final TickClock clock;

    /**
     * An announcement.
     *
     * @param node the id of the node that pauses
     * @param millis the longest time that the pause may take from now, or 0 if it has ended
     */
    public record Pause(String node, long millis) {}

    /** Creates the announcer of a member, and begins to answer its peers. */
    public PauseAnnouncer(NodeComponents parts, Requests requests, TickClock clock) {
        this.parts = parts;
        this.requests = requests;
        this.clock = clock;
        PAUSE.serveAsync(requests, this::expect);
    }

    /**
     * Announces a pause, and returns whether a majority of the voters waits for it. Only then does this node go on to
     * count as a leader through its pause.
     */
    CompletableFuture<Boolean> begin(Duration atMost) {
        Pause pause = new Pause(parts.config().node().id(), atMost.toMillis());
        Map<String, Asked<String>> asked = tellPeers(pause);
        return CompletableFuture.allOf(asked.values().stream().map(Asked::later).toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    Set<Long> voters = parts.voters();
                    long waiting = Stream.concat(
                                    Stream.of(pause.node),
                                    asked.values().stream()
                                            .filter(each -> each.now().answer().isPresent())
                                            .map(Asked::member))
                            .filter(id -> voters.contains(NodeKey.of(id)))
                            .count();
                    return 2 * waiting > voters.size()
                            ? expect(pause).thenApply(_ -> true)
                            : CompletableFuture.completedFuture(false);
                });
    }

    /** Announces the end of the pause. {@code awaited} is the result of {@link #begin}. */
    void end(boolean awaited) {
        Pause ended = new Pause(parts.config().node().id(), 0);
        tellPeers(ended);
        if (awaited) {
            var _ = expect(ended);
        }
    }

    private Map<String, Asked<String>> tellPeers(Pause pause) {
        List<String> peers = parts.unplaced().stream()
                .flatMap(group -> group.membership().members().stream())
                .filter(member -> member.key() != parts.context().self()
                        && parts.context().alive(member.key()))
                .map(member -> MemberInfo.of(member).id())
                .distinct()
                .toList();
        return PAUSE.askAll(requests, peers, pause, ANSWER);
    }

    private CompletableFuture<String> expect(Pause pause) {
        CompletableFuture<String> done = new CompletableFuture<>();
        Runnable task = () -> {
            // After its pause, a node needs the time to be heard in all groups.
            long until = parts.environment().nanoTime()
                    + Duration.ofMillis(Math.clamp(pause.millis, 0, PAUSE_MAX.toMillis()))
                            .plus(parts.config().timing().electionTimeout())
                            .toNanos();
            long key = NodeKey.of(pause.node);
            parts.context().failureDetector().expectPause(key, until);
            Input input = new Input.PauseAnnounced(key, clock.tickAt(until));
            parts.groups().values().forEach(group -> group.driver().onPeerChange(input));
            done.complete("");
        };
        if (!parts.loop().offer(new LoopRequest.Run(task))) {
            done.complete("");
        }
        return done;
    }
}
