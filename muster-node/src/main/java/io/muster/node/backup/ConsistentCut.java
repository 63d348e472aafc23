package io.muster.node.backup;

import io.muster.node.state.Capture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the commit indexes that all groups had at one instant, and requests their snapshots at these indexes.
 *
 * <p>It reads the commit index of every group in rounds. If two consecutive rounds agree, every group had that index
 * between them, because a commit index never decreases. The cut then holds every write that was acknowledged or
 * observed before that instant, and none that was submitted after it.
 *
 * <p>The leaders pause new writes meanwhile, so that the rounds agree under load. Correctness does not depend on the
 * pause: a leader that misses it only causes another attempt.
 */
final class ConsistentCut {
    private final BackupCall call;
    private final List<GroupSnapshot> groups;

    ConsistentCut(BackupCall call, List<GroupSnapshot> groups) {
        this.call = call;
        this.groups = groups;
    }

    /**
     * Requests snapshots of all groups as of the same instant. Pauses writes until the groups' commit indexes stop
     * changing, and then requests each snapshot at its group's commit index. Writes resume before the snapshots are
     * written.
     *
     * @param pause how long writes may pause
     * @throws BackupCall.RetryException if the commit indexes were still changing at the end of the pause
     */
    void capture(RemoteSnapshots members, long attempt, Duration pause) {
        // Everything that can take long comes before the pause.
        await(forAll(GroupSnapshot::prepare), call.now() + call.remaining().toNanos());
        if (groups.size() == 1) {
            var _ = forAll(group -> group.capture(Capture.CURRENT));
            return;
        }
        long end = call.now() + pause.toNanos();
        members.pause(attempt, pause);
        try {
            var indexes = stableIndexes(() -> commitIndexes(pause, end), () -> end - call.now() <= 0)
                    .iterator();
            await(forAll(group -> group.capture(indexes.next())), end);
        } finally {
            members.pause(attempt, Duration.ZERO);
        }
    }

    /**
     * Reads the commit indexes of all groups from {@code round} until two consecutive reads are equal, and returns
     * them. Throws {@code RetryException} if they still differ when {@code late} returns true.
     */
    static List<Long> stableIndexes(Supplier<List<Long>> round, BooleanSupplier late) {
        List<Long> previous = round.get();
        while (true) {
            List<Long> next = round.get();
            if (next.equals(previous)) {
                return next;
            }
            if (late.getAsBoolean()) {
                throw new BackupCall.RetryException("writes had not paused in all groups");
            }
            previous = next;
        }
    }

    private List<Long> commitIndexes(Duration timeout, long end) {
        List<CompletableFuture<Long>> answers = forAll(group -> group.commitIndex(timeout));
        await(answers, end);
        return answers.stream().map(CompletableFuture::resultNow).toList();
    }

    private <F extends CompletableFuture<?>> List<F> forAll(Function<GroupSnapshot, F> step) {
        return groups.stream().map(step).toList();
    }

    private void await(List<? extends CompletableFuture<?>> answers, long end) {
        for (int i = 0; i < answers.size(); i++) {
            CompletableFuture<?> answer = answers.get(i);
            String group = "group '" + groups.get(i).name() + "'";
            while (!answer.isDone()) {
                if (end - call.now() <= 0) {
                    throw new BackupCall.RetryException(group + " had not answered in time");
                }
                call.pause();
            }
            if (answer.isCompletedExceptionally()) {
                throw new BackupCall.RetryException(
                        group + " was unavailable (" + answer.exceptionNow().getMessage() + ")");
            }
        }
    }
}
