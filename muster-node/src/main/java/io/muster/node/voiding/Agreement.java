package io.muster.node.voiding;

import io.muster.node.peer.MemberInfo;
import io.muster.raft.EntryId;
import io.muster.wire.NodeKey;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the members' agreement to void one write. It asks them about the write and, once it is certain that none has
 * answered it, collects their promises never to make it visible. Confined to its {@link StopRecovery}.
 */
final class Agreement {

    /**
     * The members on which an agreement rests.
     *
     * @param configuration the index of the configuration whose members have promised
     * @param excused the absent members that were never sent the write
     */
    record Terms(long configuration, List<Long> excused) {}

    private final GuardedGroup group;
    private final EntryId write;
    private final long millis;
    private final LogScan scan;
    private final Runnable wake;

    private @Nullable Survey survey;
    private @Nullable Survey answered;
    private boolean collectsPromises;
    private long configuration;
    private long askAt;
    private @Nullable Terms reached;
    private volatile List<Long> uninformed = List.of();

    /** Creates an agreement that has not asked anyone yet. {@code millis} is the write's timestamp in the log. */
    Agreement(GuardedGroup group, EntryId write, long millis, LogScan scan, Runnable wake) {
        this.group = group;
        this.write = write;
        this.millis = millis;
        this.scan = scan;
        this.wake = wake;
        this.askAt = group.now();
    }

    /** Evaluates the survey that has ended, or begins the next one after a pause. */
    void step(long pauseNanos) {
        Survey current = survey;
        if (current != null && current.isDone()) {
            answered = current;
            survey = null;
            askAt = group.now() + pauseNanos;
            evaluate(current);
        } else if (current == null && group.now() - askAt >= 0) {
            ask(VoidRequests.Step.ASK);
        }
    }

    private void evaluate(Survey ended) {
        List<Long> excused = ended.with(WriteState.Kind.ABSENT).stream()
                .map(NodeKey::of)
                .filter(uninformed::contains)
                .toList();
        Terms terms = new Terms(configuration, excused);

        if (collectsPromises) {
            reached = configuration != 0 && ended.isUnanimous(excused.size(), WriteState.Kind.PROMISED) ? terms : null;
        } else if (isInCharge()
                && configuration != 0
                && !terms.equals(reached)
                && ended.isUnanimous(excused.size(), WriteState.Kind.FAILED, WriteState.Kind.PROMISED)) {
            ask(VoidRequests.Step.PROMISE);
        } else if (ended.isUnanimous(
                excused.size() + ended.overdue().size(), WriteState.Kind.FAILED, WriteState.Kind.PROMISED)) {
            // All vote for a void. No member may promise yet: another could still finish the write, answer it and be
            // lost.
            for (String id : ended.overdue()) {
                var _ = VoidRequests.send(group, MemberInfo.of(id), VoidRequests.Step.ABANDON, write, millis);
            }
        }
    }

    private void ask(VoidRequests.Step step) {
        long latest = group.local().status().membershipIndex();
        configuration = scan.knowsConfiguration(latest) ? latest : 0;
        collectsPromises = step == VoidRequests.Step.PROMISE;
        List<Long> keys =
                scan.holders().stream().map(each -> NodeKey.of(each.id())).toList();
        group.onLoop(() -> uninformed = keys.stream()
                .filter(key -> group.local().driver().voids().isUninformed(key, write))
                .toList());
        survey = new Survey(group, scan.holders(), step, write, millis, this::isDown).then(wake);
    }

    /**
     * Returns whether a member is unreachable and is not asked. Asking it would add a request timeout to each survey.
     */
    private boolean isDown(MemberInfo member) {
        long key = NodeKey.of(member.id());
        return group.local().status().membership().member(key) != null
                && !group.node().alive(key);
    }

    /**
     * Returns whether this replica should propose to void the write. If the leader is at the same write, it does so
     * instead.
     */
    boolean isInCharge() {
        Survey last = answered;
        long leader = group.local().status().leader();
        return group.leads()
                || (last != null
                        && last.asked().stream()
                                .noneMatch(id ->
                                        NodeKey.of(id) == leader && last.of(id).term() != 0));
    }

    /** Returns the terms on which all members have promised, or null. */
    @Nullable
    Terms reached() {
        return reached;
    }

    /** Returns the keys of the other members whose answer in the current or last survey is one of {@code kinds}. */
    List<Long> with(WriteState.Kind... kinds) {
        return Stream.of(survey, answered)
                .filter(Objects::nonNull)
                .flatMap(each -> each.with(kinds).stream())
                .map(NodeKey::of)
                .filter(key -> key != group.node().self())
                .distinct()
                .toList();
    }

    /** Describes the answers that keep the group from voiding the write, or returns an empty text. */
    String obstacles() {
        return answered == null ? "" : answered.obstacles();
    }

    /** Returns whether the last survey has found a member that may have answered the write, and cannot say so. */
    boolean isInDoubt() {
        return answered != null
                && !answered.with(WriteState.Kind.ABSENT, WriteState.Kind.UNCERTAIN)
                        .isEmpty();
    }
}
