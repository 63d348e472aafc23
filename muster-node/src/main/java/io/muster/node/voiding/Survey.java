package io.muster.node.voiding;

import io.muster.node.peer.MemberInfo;
import io.muster.raft.EntryId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** One request to each of a group's members about a write, and their answers. */
final class Survey {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Map<String, CompletableFuture<byte[]>> answers = new TreeMap<>();

    /**
     * Sends the requests.
     *
     * @param millis the time of the write in the log, or 0 if it is not known
     */
    Survey(GuardedGroup group, Collection<MemberInfo> members, VoidRequests.Step step, EntryId write, long millis) {
        for (MemberInfo member : members) {
            answers.put(member.id(), VoidRequests.send(group, member, step, write, millis, TIMEOUT));
        }
    }

    /** Runs a task after each answer. */
    Survey then(Runnable task) {
        for (CompletableFuture<byte[]> answer : answers.values()) {
            var unused = answer.whenComplete((bytes, failure) -> task.run());
        }
        return this;
    }

    boolean isDone() {
        return answers.values().stream().allMatch(CompletableFuture::isDone);
    }

    Set<String> asked() {
        return answers.keySet();
    }

    /** Returns the members that have given one of the answers so far. */
    List<String> with(Standing.Kind... kinds) {
        return answers.keySet().stream()
                .filter(id -> Objects.requireNonNull(answers.get(id)).isDone()
                        && List.of(kinds).contains(of(id).kind()))
                .toList();
    }

    boolean isUnanimous(Standing.Kind... kinds) {
        return with(kinds).size() == answers.size();
    }

    /** Returns the answer of a member that has answered. */
    Standing of(String member) {
        return Standing.of(Objects.requireNonNull(answers.get(member)));
    }

    /** Describes the answers that keep the group from voiding the write. Call when the survey is done. */
    String obstacles() {
        List<String> agreeing = with(Standing.Kind.FAILED, Standing.Kind.PROMISED);
        return answers.keySet().stream()
                .filter(id -> !agreeing.contains(id))
                .map(id -> id + " " + of(id).kind().text)
                .collect(Collectors.joining(", "));
    }
}
