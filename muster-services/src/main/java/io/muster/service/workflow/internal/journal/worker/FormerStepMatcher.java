package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.journal.state.FormerSteps;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the former step that a call repeats, for one replay. A step is recognized by its name and its arguments, at any
 * position. With other arguments it is recognized only at the same position, and only if the code had made it before it
 * saw the failure. A later step belonged to a {@code catch} block, so a new call at its position is a different effect,
 * even if it has the same name.
 */
final class FormerStepMatcher {
    private final Map<Place, Deque<FormerSteps.Step>> byPlace = new HashMap<>();
    private final Map<Call, Deque<FormerSteps.Step>> byCall = new HashMap<>();
    private final Set<FormerSteps.Id> taken = new HashSet<>();

    private record Place(HistoryEntry.Kind kind, String name, int slot) {}

    private record Call(HistoryEntry.Kind kind, String name, long arguments) {}

    /** A call that the code makes now. Its arguments are {@code checked} if every replay must repeat them. */
    record Made(
            int slot,
            HistoryEntry.Kind kind,
            String name,
            RecordedArguments arguments,
            Bytes encoded,
            boolean checked) {}

    FormerStepMatcher(List<FormerSteps.Step> steps) {
        for (FormerSteps.Step step : steps) {
            Slot row = step.row();
            byPlace.computeIfAbsent(new Place(row.kind(), row.name(), step.slot()), _ -> new ArrayDeque<>())
                    .addFirst(step);
            if (step.use() != FormerSteps.Use.NONE) {
                byCall.computeIfAbsent(new Call(row.kind(), row.name(), row.inputHash()), _ -> new ArrayDeque<>())
                        .addLast(step);
            }
        }
    }

    /**
     * Returns the command by which a call repeats a step, or empty for a new effect. No step is repeated twice.
     *
     * @param mayHaveBegun whether the call may have been in flight at the latest retry. It then keeps the idempotency
     *     key of its position, unless an earlier retry has removed a step from that position and the code has not
     *     reached that step since
     */
    Optional<JournalCommand.Repeat> take(Made call, boolean mayHaveBegun) {
        List<FormerSteps.Step> here = untaken(byPlace.get(new Place(call.kind(), call.name(), call.slot())));
        Call same = new Call(call.kind(), call.name(), call.arguments().digest());
        return here.stream()
                .filter(step -> step.hasArguments(call.arguments()))
                .findFirst()
                .or(() ->
                        untaken(mayHaveBegun ? null : byCall.get(same)).stream().findFirst())
                .or(() -> here.stream().filter(FormerSteps.Step::beforeFailure).findFirst())
                .filter(step -> step.use() != FormerSteps.Use.NONE && taken.add(step.id()))
                .map(step -> repetition(call, step));
    }

    private static JournalCommand.Repeat repetition(Made call, FormerSteps.Step step) {
        // Unchecked arguments may differ in every replay, so a difference is no reason to run the step again.
        RecordedArguments recorded = step.row().arguments();
        boolean asRecorded = !call.checked() && step.use() == FormerSteps.Use.OUTCOME;
        return new JournalCommand.Repeat(
                call.slot(),
                step.id(),
                asRecorded && recorded != null ? recorded : call.arguments(),
                call.kind() == HistoryEntry.Kind.CHILD ? call.encoded() : Bytes.EMPTY);
    }

    private List<FormerSteps.Step> untaken(@Nullable Deque<FormerSteps.Step> steps) {
        if (steps == null) {
            return List.of();
        }
        steps.removeIf(step -> taken.contains(step.id()));
        return List.copyOf(steps);
    }
}
