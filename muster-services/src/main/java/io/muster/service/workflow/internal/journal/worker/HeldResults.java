package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.workflow.internal.journal.state.JournalCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of pure steps that the code of one run may use, and that have not committed. Every command of the run
 * carries all of them, so the journal never has a step without the results that led to it. This class is thread-safe.
 */
final class HeldResults {
    private static final int BYTES_MAX = 32 << 10;

    /** An upper bound on the bytes that the encoding adds to the texts and values of a step. */
    private static final int STEP_OVERHEAD = 200;

    private final int round;
    private final int limit;
    private final List<JournalCommand.Attempted> steps = new ArrayList<>();
    private long bytes;

    HeldResults(int round, int commandSize) {
        this.round = round;
        this.limit = Math.min(BYTES_MAX, commandSize / 2);
    }

    private static long size(JournalCommand.Attempted step) {
        int characters = step.name().length()
                + (step.timing() == null ? 0 : step.timing().node().length());
        return STEP_OVERHEAD
                + 3L * characters
                + step.result().size()
                + (step.arguments() == null ? 0 : step.arguments().weight());
    }

    /** Holds a result for a later command. Returns false instead if all held results might not fit one command. */
    synchronized boolean hold(JournalCommand.Attempted step) {
        if (bytes + size(step) > limit) {
            return false;
        }
        bytes += size(step);
        return steps.add(step);
    }

    synchronized boolean isEmpty() {
        return steps.isEmpty();
    }

    synchronized JournalCommand.@Nullable PureSteps all() {
        return steps.isEmpty() ? null : new JournalCommand.PureSteps(round, List.copyOf(steps));
    }

    synchronized void committed(JournalCommand.PureSteps written) {
        int last = written.steps().getLast().slot();
        steps.removeIf(step -> step.slot() <= last);
        bytes = steps.stream().mapToLong(HeldResults::size).sum();
    }
}
