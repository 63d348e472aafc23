package io.muster.service.backup.internal;

import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.internal.Members;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Ends the pause of a restored copy on all members. A member that misses the request learns of it in its next
 * handshake.
 */
public record CopyResumption(MusterNode node) {
    private static final Question<Empty, Empty> RESUME = new Question<>("muster.resume", Body.EMPTY, Body.EMPTY);

    /** Makes the node obey {@link #resumeAll}. */
    public void serve() {
        RESUME.serveAsync(node.requests(), _ -> resumeHere());
    }

    private CompletableFuture<Empty> resumeHere() {
        return NodeInternals.of(node).pause().resume().thenApply(_ -> Empty.VALUE);
    }

    /** Resumes this node and its peers, and returns those that have not confirmed it. */
    public List<String> resumeAll(Duration timeout) {
        var here = new Asked<>(node.id(), resumeHere().thenApply(Body.EMPTY::encode), Body.EMPTY);
        var asked = RESUME.askAll(node.requests(), Members.othersWithServices(node), Empty.VALUE, timeout);
        asked.putFirst(node.id(), here);
        return Waits.replies(node.host(), asked, timeout).unanswered();
    }
}
