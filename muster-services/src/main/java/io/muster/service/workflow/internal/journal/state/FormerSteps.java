package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.workflow.internal.RecordedArguments;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The activities and children that retries have taken out of the journals of open executions. Each stays until the code
 * makes the same step again. The new step then gets its idempotency key, and its outcome if that is still valid.
 */
public final class FormerSteps {
    private final Table<Key, Step> table;
    private final NavigableSet<Key> all = new TreeSet<>();
    private final NavigableSet<Key> awaited = new TreeSet<>();

    /** What becomes of a step if the code makes it again. */
    public enum Use {
        /** The step gets its recorded outcome. With other arguments it runs again under the same idempotency key. */
        OUTCOME,
        /** The step runs again under the same idempotency key. A child continues. */
        KEY,
        /** The step runs as a new effect, with a new idempotency key. */
        NONE
    }

    /** The position and the round that a step had. No two steps of an execution share both. */
    public record Id(int slot, int round) {}

    record Key(RunKey run, Id id) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparing(Key::run)
                .thenComparingInt(key -> key.id().slot())
                .thenComparingInt(key -> key.id().round());

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * A former step.
     *
     * @param slot its position
     * @param row its row, without the details for operators
     * @param key its key
     * @param use what a repetition keeps of it
     * @param beforeFailure whether the code made it before it saw the failure, so that it will make it again
     * @param awaited whether it is a child that may still run, so that the execution must wait
     * @param checkpoint the latest progress of an activity, or null
     */
    public record Step(
            int slot,
            Slot row,
            String key,
            Use use,
            boolean beforeFailure,
            boolean awaited,
            Attachments.@Nullable Checkpoint checkpoint) {
        /** Returns a former step for a child that the parent only waits for. No later step repeats it. */
        static Step onlyAwaited(int slot, Slot row, String key) {
            return new Step(slot, row.abridged(), key, Use.NONE, false, true, null);
        }

        /** Returns what identifies this step in its execution. */
        public Id id() {
            return new Id(slot, row.round());
        }

        /** Returns the execution of a child. */
        public RunKey child() {
            return new RunKey(row.name(), key);
        }

        Step ended() {
            return new Step(slot, row, key, use, beforeFailure, false, checkpoint);
        }

        /** Returns whether a call has the arguments of this step. Unrecorded ones count as equal. */
        public boolean hasArguments(RecordedArguments arguments) {
            return row.arguments() == null || row.inputHash() == arguments.digest();
        }

        long weight() {
            return 300
                    + key.length()
                    + row.weight()
                    + row.detailWeight()
                    + (checkpoint == null ? 0 : checkpoint.value().size());
        }
    }

    FormerSteps(PartTables tables) {
        table = tables.table("former", Key.class, Step.class, (_, row) -> row.weight());
        table.index((key, _, after) -> {
            all.remove(key);
            awaited.remove(key);
            if (after != null) {
                all.add(key);
                if (after.awaited()) {
                    awaited.add(key);
                }
            }
        });
    }

    private static NavigableSet<Key> within(NavigableSet<Key> keys, RunKey run) {
        return keys.subSet(new Key(run, new Id(0, 0)), true, new Key(run, new Id(Integer.MAX_VALUE, 0)), false);
    }

    /** Returns the former steps of an execution, by position and round. */
    public List<Step> of(RunKey run) {
        return all.isEmpty()
                ? List.of()
                : within(all, run).stream().map(table::require).toList();
    }

    /** Returns the former children whose ends an execution waits for. */
    List<Step> awaited(RunKey run) {
        return within(awaited, run).stream().map(table::require).toList();
    }

    boolean awaits(RunKey run) {
        return !awaited.isEmpty() && !within(awaited, run).isEmpty();
    }

    @Nullable
    Step find(RunKey run, Id id) {
        return table.find(new Key(run, id));
    }

    void put(RunKey run, Step step) {
        table.put(new Key(run, step.id()), step);
    }

    @Nullable
    Step take(RunKey run, Id id) {
        return table.remove(new Key(run, id));
    }

    void clear(RunKey run) {
        of(run).forEach(step -> take(run, step.id()));
    }
}
