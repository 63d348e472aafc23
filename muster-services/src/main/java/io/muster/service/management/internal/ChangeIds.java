package io.muster.service.management.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.RequestException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.internal.Members;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Lets a change with the header {@value #HEADER} run at most once. Thread-safe.
 *
 * <p>A browser sends a request again by itself if its connection ends before the answer, and a load balancer may pass
 * that copy to another node. A node therefore acts only once the id is new to a majority of the voters. A copy follows
 * within seconds, so they keep the ids in memory.
 */
final class ChangeIds {
    static final String HEADER = "Muster-Change-Id";

    private static final String TOPIC = "muster.management.change";
    private static final int LENGTH_MAX = 64;
    private static final int KEPT_MAX = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SequencedSet<String> seen = new LinkedHashSet<>();
    private final MusterNode node;

    /** What a voter says about an id. */
    private enum Answer {
        NEW,
        KNOWN,
        NONE
    }

    ChangeIds(MusterNode node) {
        this.node = node;
        PeerViews.serve(node, new Question<>(TOPIC, Body.TEXT, Body.TEXT), id -> String.valueOf(add(id)));
    }

    /** Throws unless the id of a request, if it has one, is new to a majority of the voters. */
    void claim(ApiRequest request) {
        if (request.headers().apply(HEADER) == null) {
            return;
        }
        String id = request.header(HEADER);
        if (id.isEmpty() || id.length() > LENGTH_MAX) {
            throw new Rejection(400, "the header " + HEADER + " needs 1 to " + LENGTH_MAX + " characters: send a UUID");
        }
        Answer verdict = await(ask(id));
        if (verdict != Answer.NEW) {
            throw new ServiceException(
                    ServiceCodes.NO_RESPONSE,
                    ServiceException.Reason.UNKNOWN,
                    verdict == Answer.KNOWN
                            ? "this request has arrived twice, and its second copy has not run: check the effect of"
                                    + " the first"
                            : "this request has not run, because no majority of the voters has answered. An earlier"
                                    + " copy of it may have: check the members, and then the effect");
        }
    }

    /** Returns {@code NEW} as soon as a majority has said so, and otherwise the reason once all have answered. */
    private CompletableFuture<Answer> ask(String id) {
        List<Member> voters =
                Members.ofCluster(node).stream().filter(Member::voter).toList();
        CompletableFuture<Answer> verdict = new CompletableFuture<>();
        AtomicInteger lacking = new AtomicInteger(voters.size() / 2 + 1);
        AtomicInteger open = new AtomicInteger(voters.size());
        for (Member voter : voters) {
            var _ = node.requests()
                    .send(voter.id(), TOPIC, id.getBytes(StandardCharsets.UTF_8), TIMEOUT)
                    .handle(ChangeIds::answer)
                    .thenAccept(answer -> {
                        if (answer == Answer.KNOWN || (answer == Answer.NEW && lacking.decrementAndGet() == 0)) {
                            verdict.complete(answer);
                        } else if (open.decrementAndGet() == 0) {
                            verdict.complete(Answer.NONE);
                        }
                    });
        }
        return verdict;
    }

    private static Answer answer(byte @Nullable [] reply, @Nullable Throwable failure) {
        if (reply != null) {
            return Boolean.parseBoolean(new String(reply, StandardCharsets.UTF_8)) ? Answer.NEW : Answer.KNOWN;
        }
        // A member without this API must not block all changes.
        return failure instanceof RequestException refused && refused.reason() == RequestException.Reason.NOT_SERVED
                ? Answer.NEW
                : Answer.NONE;
    }

    private Answer await(CompletableFuture<Answer> verdict) {
        try {
            return node.host().await(verdict, TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            return Answer.NONE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.NONE;
        }
    }

    private synchronized boolean add(String id) {
        boolean added = seen.add(id);
        if (seen.size() > KEPT_MAX) {
            seen.removeFirst();
        }
        return added;
    }
}
