package io.muster.service.backup.internal;

import io.muster.MusterNode;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Builds;
import io.muster.status.CopyPause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Ends the pause of a restored copy on all members. A member that misses the request learns of it in its next
 * handshake.
 */
public record CopyResumption(MusterNode node) {
    private static final String TOPIC = "muster.resume";

    /** Makes the node obey {@link #resumeAll}. */
    public void serve() {
        node.requests().serve(TOPIC, body -> CopyPause.of(node).resume().thenApply(stored -> new byte[0]));
    }

    /** Resumes this node and its peers, and returns those that have not confirmed it. */
    public List<String> resumeAll(Duration timeout) {
        Map<String, CompletableFuture<?>> answers = new TreeMap<>();
        answers.put(node.id(), CopyPause.of(node).resume());
        Builds.others(node)
                .forEach(member -> answers.put(member, node.requests().send(member, TOPIC, new byte[0], timeout)));
        long deadline = Waits.deadline(node.host(), timeout);
        answers.values()
                .removeIf(answer -> Waits.doneUninterruptibly(node.host(), answer, Waits.left(node.host(), deadline))
                        && !answer.isCompletedExceptionally());
        return List.copyOf(answers.keySet());
    }
}
