package io.muster.temporal;

import com.google.protobuf.util.Timestamps;
import io.muster.service.workflow.internal.ListCursors;
import io.temporal.api.workflow.v1.WorkflowExecutionInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The open executions that a node replays before it is ready. The oldest ones have the longest histories, and were
 * written by the oldest code. Each of the others has the same chance to be chosen.
 */
final class ExecutionSample {
    static final int OLDEST = 1000;
    static final int OTHERS = 1000;

    private final RandomGenerator random;
    private final Queue<Run> oldest =
            new PriorityQueue<>(Comparator.comparingLong(Run::started).reversed());
    private final List<Run> others = new ArrayList<>();
    private long candidates;

    private record Run(long started, ListCursors.Position name) {}

    ExecutionSample(RandomGenerator random) {
        this.random = random;
    }

    void offer(WorkflowExecutionInfo info) {
        oldest.add(new Run(Timestamps.toMillis(info.getStartTime()), WorkflowIds.position(info)));
        if (oldest.size() <= OLDEST) {
            return;
        }
        Run younger = oldest.remove();
        long place = random.nextLong(++candidates);
        if (others.size() < OTHERS) {
            others.add(younger);
        } else if (place < OTHERS) {
            others.set((int) place, younger);
        }
    }

    /** Returns the names of the chosen executions, the oldest first. */
    Stream<ListCursors.Position> names() {
        return Stream.concat(oldest.stream(), others.stream())
                .sorted(Comparator.comparingLong(Run::started).thenComparing(Run::name))
                .map(Run::name);
    }
}
