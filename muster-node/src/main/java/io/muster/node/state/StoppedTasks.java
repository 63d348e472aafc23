package io.muster.node.state;

import io.muster.duty.ConfinedTo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The committed entries that wait on one applier while their groups are stopped. Their number is bounded, because the
 * Raft replica hands over no more entries while too many are unapplied.
 */
@ConfinedTo("apply")
final class StoppedTasks {

    private final Map<Integer, List<ApplyTask.Entries>> held = new TreeMap<>();

    boolean holds(int group) {
        return !held.isEmpty() && held.containsKey(group);
    }

    void add(ApplyTask.Entries task) {
        held.computeIfAbsent(task.group(), _ -> new ArrayList<>()).add(task);
    }

    /** Removes and returns the tasks of a group, in order. */
    List<ApplyTask.Entries> take(int group) {
        return Objects.requireNonNullElse(held.remove(group), List.of());
    }
}
