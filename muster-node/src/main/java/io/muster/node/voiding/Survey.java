package io.muster.node.voiding;

import io.muster.node.peer.MemberInfo;
import io.muster.raft.EntryId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One request to each of a group's members about a write, and their answers. */
final class Survey {

    private final Map<String, CompletableFuture<byte[]>> answers = new TreeMap<>();

    /**
     * Sends the requests.
     *
     * @param millis the time of the write in the log, or 0 if it is not known
     * @param down the members that count as absent without being asked
     */
    Survey(
            GuardedGroup group,
            Collection<MemberInfo> members,
            VoidRequests.Step step,
            EntryId write,
            long millis,
            Predicate<MemberInfo> down) {
        for (MemberInfo member : members) {
            answers.put(
                    member.id(),
                    down.test(member)
                            ? CompletableFuture.failedFuture(new TimeoutException())
                            : VoidRequests.send(group, member, step, write, millis));
        }
    }

    /** Runs a task after each answer. */
    Survey then(Runnable task) {
        for (CompletableFuture<byte[]> answer : answers.values()) {
            var _ = answer.whenComplete((_, _) -> task.run());
        }
        return this;
    }

    boolean isDone() {
        return answers.values().stream().allMatch(CompletableFuture::isDone);
    }

    Set<String> asked() {
        return answers.keySet();
    }

    /** Returns the members that have so far answered with one of {@code kinds}. */
    List<String> with(WriteState.Kind... kinds) {
        return answers.keySet().stream()
                .filter(id -> Objects.requireNonNull(answers.get(id)).isDone()
                        && List.of(kinds).contains(of(id).kind()))
                .toList();
    }

    /** Returns whether all members, except {@code excused} absent ones, have answered with one of {@code kinds}. */
    boolean isUnanimous(int excused, WriteState.Kind... kinds) {
        return with(kinds).size() + excused == answers.size();
    }

    /** Returns the answer of a member that has answered. */
    WriteState of(String member) {
        return WriteState.of(Objects.requireNonNull(answers.get(member)));
    }

    /** Describes the answers that keep the group from voiding the write. Call when the survey is done. */
    String obstacles() {
        List<String> agreeing = with(WriteState.Kind.FAILED, WriteState.Kind.PROMISED);
        return answers.keySet().stream()
                .filter(id -> !agreeing.contains(id) && !of(id).overdue())
                .map(id -> id + " " + of(id).kind().text)
                .collect(Collectors.joining(", "));
    }

    /** Returns the members that vote for a void while they still run the write. */
    List<String> overdue() {
        return with(WriteState.Kind.RUNNING).stream()
                .filter(id -> of(id).overdue())
                .toList();
    }
}
