package io.muster.service.workflow.internal.journal;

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
 * Finds the former step that a call repeats, for one replay. A step is recognized by its name and its arguments,
 * wherever it is now. With other arguments it is recognized only in its slot, and only if the code had made it before
 * it saw the failure: a call in the place of a {@code catch} block is another effect, whatever its name.
 */
final class FormerStepMatcher {
    private final Map<Place, Deque<FormerSteps.Step>> byPlace = new HashMap<>();
    private final Map<Call, Deque<FormerSteps.Step>> byCall = new HashMap<>();
    private final Set<FormerSteps.Id> taken = new HashSet<>();

    private record Place(HistoryEntry.Kind kind, String name, int slot) {}

    private record Call(HistoryEntry.Kind kind, String name, long arguments) {}

    FormerStepMatcher(List<FormerSteps.Step> steps) {
        for (FormerSteps.Step step : steps) {
            Slot row = step.row();
            byPlace.computeIfAbsent(new Place(row.kind(), row.name(), step.slot()), none -> new ArrayDeque<>())
                    .addFirst(step);
            if (step.use() != FormerSteps.Use.NONE) {
                byCall.computeIfAbsent(new Call(row.kind(), row.name(), row.inputHash()), none -> new ArrayDeque<>())
                        .addLast(step);
            }
        }
    }

    /** Returns the command by which a call repeats a step, or empty for a new effect. No step is repeated twice. */
    Optional<JournalCommand.Repeat> take(
            int slot, HistoryEntry.Kind kind, String name, RecordedArguments arguments, Bytes encoded) {
        List<FormerSteps.Step> here = untaken(byPlace.get(new Place(kind, name, slot)));
        return here.stream()
                .filter(step -> step.hasArguments(arguments))
                .findFirst()
                .or(() -> untaken(byCall.get(new Call(kind, name, arguments.digest()))).stream()
                        .findFirst())
                .or(() -> here.stream().filter(FormerSteps.Step::beforeFailure).findFirst())
                .filter(step -> step.use() != FormerSteps.Use.NONE && taken.add(step.id()))
                .map(step -> new JournalCommand.Repeat(
                        slot, step.id(), arguments, kind == HistoryEntry.Kind.CHILD ? encoded : Bytes.EMPTY));
    }

    private List<FormerSteps.Step> untaken(@Nullable Deque<FormerSteps.Step> steps) {
        if (steps == null) {
            return List.of();
        }
        steps.removeIf(step -> taken.contains(step.id()));
        return List.copyOf(steps);
    }
}
