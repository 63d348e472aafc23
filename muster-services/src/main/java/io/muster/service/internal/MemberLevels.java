package io.muster.service.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.inspect.PeerRecord;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Decides whether a service may raise its command level, by asking the members which level they support. Service groups
 * and shards both use it. This class is thread-safe.
 *
 * <p>For commands of the application, the leader assumes that a member it has never met supports them. An automatic
 * upgrade is stricter, and needs an answer from every member. When the application first uses a feature of a higher
 * level, an absent member is judged by the other members' records of it.
 */
public final class MemberLevels {
    /** The usual wait for the answers. */
    public static final Duration WAIT = Duration.ofMillis(100);

    private static final Duration ASK_EVERY = Duration.ofMillis(200);

    /**
     * How long a member may delay an upgrade before a warning is logged. A normal rolling restart should cause none.
     */
    private static final Duration WARN_AFTER = Duration.ofMinutes(10);

    private final MusterNode node;
    private final String topic;
    private final byte level;
    private final String warning;
    private final long warnAt;
    private final AtomicBoolean warned = new AtomicBoolean();
    private Map<String, CompletableFuture<byte[]>> answers = Map.of();
    private final Map<String, Heard> heard = new ConcurrentHashMap<>();

    private long nextRound;

    /** The last level that a member has reported, and the record of the incarnation that reported it. */
    private record Heard(int level, PeerRecord start) {}

    /**
     * Creates an instance, which from then on reports {@code level} to any member that asks.
     *
     * @param warning how the warning begins if a member delays an upgrade: an error code and a plural name for the
     *     service
     */
    public MemberLevels(MusterNode node, String service, int level, String warning) {
        this.node = node;
        this.topic = "muster.level." + service;
        this.level = (byte) level;
        this.warning = warning;
        this.warnAt = Waits.deadline(node.host(), WARN_AFTER);
        this.nextRound = node.host().nanoTime();
        node.requests().serve(topic, body -> CompletableFuture.completedFuture(new byte[] {this.level}));
    }

    /** Returns whether all members have confirmed a level, and warns once if one has not for a long time. */
    public boolean allConfirm(List<Member> members, int needed, Duration wait) {
        Optional<String> unconfirmed = unconfirmed(members, needed, wait);
        if (unconfirmed.isPresent()
                && !Waits.left(node.host(), warnAt).isPositive()
                && warned.compareAndSet(false, true)) {
            Driver.LOG.log(
                    Level.WARNING,
                    warning + " behave as in the previous version of Muster, because member '" + unconfirmed.get()
                            + "' is absent or has not been upgraded: upgrade it, or remove it");
        }
        return !members.isEmpty() && unconfirmed.isEmpty();
    }

    /**
     * Runs {@code write}, which submits the command that raises a group's level. A refusal by the leader is only
     * logged.
     */
    public static void raise(String group, Runnable write) {
        try {
            write.run();
        } catch (NotReadyException e) {
            // The leader has met a member that lacks the command. The group's other work must continue.
            Driver.LOG.log(Level.DEBUG, () -> group + " keeps its level: " + e.getMessage());
        }
    }

    /** Returns a member that has not confirmed a level within {@code wait}. Late answers count in a later call. */
    Optional<String> unconfirmed(List<Member> members, int needed, Duration wait) {

        Map<String, CompletableFuture<byte[]>> round = ask(others(members), needed);
        await(node, round.values(), wait);
        return round.entrySet().stream()
                .filter(answer -> !confirms(answer.getValue(), needed))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns a member that answers with a lower level now, or that is absent and not known to support the level. */
    Optional<String> unsupported(List<Member> members, int needed) {
        Map<String, CompletableFuture<byte[]>> round = new TreeMap<>();
        others(members).forEach(member -> round.put(member, send(member)));
        await(node, round.values(), Driver.IDLE);
        Predicate<String> reachable = member -> !round.containsKey(member) || succeeded(round.get(member));
        return round.entrySet().stream()
                .filter(answer -> succeeded(answer.getValue())
                        ? !confirms(answer.getValue(), needed)
                        : !isRemembered(
                                answer.getKey(),
                                needed,
                                PeerRecords.collect(node, members, reachable, answer.getKey())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns whether an absent member is known to support a level. It does if it last ran with the same commands as
     * this node, or if it has reported the level and has not restarted since.
     */
    private boolean isRemembered(String member, int needed, PeerRecords records) {
        Heard last = heard.get(member);
        return records.showFullSupport()
                || (last != null && last.level >= needed && records.latestAre(last.start::isSameStart));
    }

    private List<String> others(List<Member> members) {
        return members.stream()
                .filter(member ->
                        member.role() != Member.Role.WITNESS && !member.id().equals(node.id()))
                .map(Member::id)
                .toList();
    }

    private CompletableFuture<byte[]> send(String member) {
        return node.requests().send(member, topic, new byte[0], Driver.IDLE);
    }

    static void await(MusterNode node, Collection<? extends CompletableFuture<?>> answers, Duration wait) {
        Waits.doneUninterruptibly(
                node.host(), CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)), wait);
    }

    static boolean succeeded(CompletableFuture<?> answer) {
        return answer.isDone() && !answer.isCompletedExceptionally();
    }

    /**
     * Returns each member's answer, which may still be pending. Asks new members, and periodically those that have not
     * confirmed the level. Requests are kept between calls, because an answer may outlast one call's wait.
     */
    private synchronized Map<String, CompletableFuture<byte[]>> ask(List<String> members, int needed) {
        boolean due = !Waits.left(node.host(), nextRound).isPositive();
        if (due) {
            nextRound = Waits.deadline(node.host(), ASK_EVERY);
        }
        Map<String, CompletableFuture<byte[]>> next = new TreeMap<>();
        for (String member : members) {
            CompletableFuture<byte[]> known = answers.get(member);
            if (known == null || (due && known.isDone() && !confirms(known, needed))) {
                known = send(member);
                var unused = known.thenCompose(answer -> PeerRecords.ask(node, node.id(), member)
                        .thenAccept(start -> heard.put(member, new Heard(answer[0], start))));
            }
            next.put(member, known);
        }
        answers = next;
        heard.keySet().retainAll(next.keySet());
        return next;
    }

    private static boolean confirms(CompletableFuture<byte[]> answer, int needed) {
        return succeeded(answer) && answer.join()[0] >= needed;
    }
}
