package io.muster.service.internal;

import io.muster.Member;
import io.muster.MusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the members whether they apply this build's level of a service's commands. This class is thread-safe.
 *
 * <p>The leader's own check of a command trusts a member that it has not met. That suits a command that the application
 * sends. A service raises its level by itself, so it needs an answer from every member.
 */
public final class MemberLevels {
    /** The usual wait for the answers. */
    public static final Duration WAIT = Duration.ofMillis(100);

    private static final Duration ASK_EVERY = Duration.ofMillis(200);

    private final MusterNode node;
    private final String topic;
    private final byte level;
    private Map<String, CompletableFuture<byte[]>> answers = Map.of();
    private long nextRound;

    /** Starts to answer the other members. */
    public MemberLevels(MusterNode node, String service, int level) {
        this.node = node;
        this.topic = "muster.level." + service;
        this.level = (byte) level;
        this.nextRound = node.host().nanoTime();
        node.requests().serve(topic, body -> CompletableFuture.completedFuture(new byte[] {this.level}));
    }

    /** Returns a member that has not confirmed the level, after a short wait for the answers. */
    public Optional<String> unconfirmed(List<Member> members) {
        return unconfirmed(members, level);
    }

    /** Returns a member that has not confirmed a level, which may be below that of this build. */
    public Optional<String> unconfirmed(List<Member> members, int needed) {
        return unconfirmed(members, needed, WAIT);
    }

    /** Returns a member that has not confirmed a level within a given wait. A later call takes later answers. */
    public Optional<String> unconfirmed(List<Member> members, int needed, Duration wait) {
        List<String> others = members.stream()
                .filter(member ->
                        member.role() != Member.Role.WITNESS && !member.id().equals(node.id()))
                .map(Member::id)
                .toList();
        Map<String, CompletableFuture<byte[]>> round = ask(others, needed);
        Waits.doneUninterruptibly(
                node.host(), CompletableFuture.allOf(round.values().toArray(CompletableFuture<?>[]::new)), wait);
        return round.entrySet().stream()
                .filter(answer -> !confirms(answer.getValue(), needed))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** An answer may be slower than the wait, so a later call takes it. */
    private synchronized Map<String, CompletableFuture<byte[]>> ask(List<String> members, int needed) {
        boolean due = !Waits.left(node.host(), nextRound).isPositive();
        if (due) {
            nextRound = Waits.deadline(node.host(), ASK_EVERY);
        }
        Map<String, CompletableFuture<byte[]>> next = new TreeMap<>();
        for (String member : members) {
            CompletableFuture<byte[]> known = answers.get(member);
            if (known == null || (due && known.isDone() && !confirms(known, needed))) {
                known = node.requests().send(member, topic, new byte[0], Driver.IDLE);
            }
            next.put(member, known);
        }
        answers = next;
        return next;
    }

    private static boolean confirms(CompletableFuture<byte[]> answer, int needed) {
        return answer.isDone() && !answer.isCompletedExceptionally() && answer.join()[0] >= needed;
    }
}
