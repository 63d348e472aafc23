package io.muster.testing.host;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.raft.InvariantViolation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the replicas of one group entry by entry. The first replica to apply an entry defines the expected result
 * and state. Every other replica, and every replay after a restart, must match them.
 */
final class ReplicaComparison {
    private static final String ADVICE =
            ". A @Write must compute the same on every replica and again after a restart, from its arguments and the"
                    + " state alone: no clock, randomness, identity hash code or static state. Inject a"
                    + " @Deterministic Clock or RandomGenerator, or take an ApplyContext; keep order in a TreeMap or a"
                    + " LinkedHashMap";

    /**
     * The number of log entries that are tested for dependence on the system clock. Once one replica has applied such
     * an entry, the others wait for the next real millisecond. A command that wrongly reads the clock then gives
     * different results, and the test fails. The number covers the writes of a typical test and adds less than a
     * second.
     */
    private static final int TIMED_MAX = 200;

    private final String name;
    private final TreeMap<Long, Step> steps = new TreeMap<>();
    // The expected outcomes for log entries that hold several commands, by log index. Each list starts with the entry's
    // second command. The outcome of the first command is in steps.
    private final Map<Long, List<Step>> laterParts = new HashMap<>();
    private final Map<CommandId, Long> executed = new HashMap<>();
    // The wall-clock time at which each entry was first applied, for the first TIMED_MAX entries.
    private final Map<Long, Long> timed = new HashMap<>();
    // What happened at each command that has thrown an error, by its index and its position within the entry.
    private final Map<List<Long>, String> errors = new HashMap<>();
    private @Nullable InvariantViolation found;

    /**
     * The outcome of applying one command on one replica.
     *
     * @param incarnation a label that identifies the replica and distinguishes its restarts
     * @param call a description of the command
     * @param command the encoded command
     * @param id the id of the command
     * @param result the encoded result of the command
     * @param digests a hash of each replicated bean's state after the command
     */
    @SuppressWarnings("ArrayRecordComponent") // The arrays are compared with Arrays.equals.
    record Step(
            String incarnation,
            String call,
            byte[] command,
            CommandId id,
            byte[] result,
            SortedMap<String, Long> digests) {}

    ReplicaComparison(String name) {
        this.name = name;
    }

    /**
     * Returns the exception that describes the first difference found between the replicas, or null if they have agreed
     * so far.
     */
    @Nullable
    InvariantViolation found() {
        return found;
    }

    /** Returns the outcome of the entry at an index, or null if no replica has applied it. */
    @Nullable
    Step at(long index) {
        return steps.get(index);
    }

    /** Returns whether a command was ever applied. */
    boolean executed(CommandId id) {
        return executed.containsKey(id);
    }

    /**
     * Waits until the system clock has advanced past the time at which another replica first applied the entry at
     * {@code index}. A command that wrongly reads the clock then gives a different result on this replica, which
     * exposes the bug.
     */
    void letTimePass(long index) {
        Long first = timed.get(index);
        while (first != null && System.currentTimeMillis() <= first) {
            Thread.onSpinWait();
        }
    }

    /** Records the wall-clock time at which an entry was first applied. */
    void timePassed(long index) {
        if (timed.size() < TIMED_MAX) {
            timed.putIfAbsent(index, System.currentTimeMillis());
        }
    }

    /**
     * Records that a replica applied a command, and compares the outcome with that of the other replicas.
     *
     * @param before the index of the command that the replica applied previously, or 0
     * @param part the position of the command within its entry, starting at 0
     * @throws InvariantViolation if the outcome differs from that on another replica or before a restart, or if a
     *     command was skipped or applied twice
     */
    void applied(long before, long index, int part, Step step) {
        String error = errors.isEmpty() ? null : errors.get(List.of(index, (long) part));
        if (error != null) {
            throw violation("S20", error);
        }
        if (part > 0) {
            List<Step> known = laterParts.computeIfAbsent(index, _ -> new ArrayList<>());
            if (part > known.size()) {
                known.add(step);
            } else {
                compare(index, known.get(part - 1), step);
            }
            return;
        }
        Step first = steps.putIfAbsent(index, step);
        if (first != null) {
            compare(index, first, step);
        }
        if (!Objects.equals(steps.higherKey(before), index)) {
            throw violation(
                    "S5",
                    step.incarnation + " applied entry " + index + " after entry " + before + " and skipped entry "
                            + steps.higherKey(before) + ", which another replica has applied");
        }
        Long earlier = executed.putIfAbsent(step.id, index);
        if (earlier != null && earlier != index) {
            throw violation("O4", step.call + " was applied twice, at entry " + earlier + " and at entry " + index);
        }
    }

    /**
     * Records that a command has thrown an error. If it does so on all replicas, the group voids its entry.
     *
     * @throws InvariantViolation if another replica has applied the command, because the repair would hide a difference
     */
    void threw(ApplyContext entry, int part, String facts) {
        long index = entry.index();
        if (steps.containsKey(index)
                && laterParts.getOrDefault(index, List.of()).size() >= part) {
            throw violation("S20", facts);
        }
        errors.put(List.of(index, (long) part), facts);
        steps.remove(index);
        laterParts.remove(index);
        executed.remove(entry.commandId());
    }

    /**
     * Checks the state that a replica restored from a snapshot at the given index.
     *
     * @throws InvariantViolation if it differs from the state originally computed at that index
     */
    void loaded(long index, String incarnation, SortedMap<String, Long> digests) {
        List<Step> parts = laterParts.get(index);
        Step first = parts == null ? steps.get(index) : parts.getLast();
        if (first == null) {
            return;
        }
        first.digests.forEach((bean, digest) -> {
            if (!digest.equals(digests.get(bean))) {
                throw violation(
                        "S20",
                        "the state of bean " + bean + " that " + incarnation
                                + " restored from a snapshot differs from that on "
                                + first.incarnation + " at entry " + index + " of group " + name
                                + ". Restoring must recover all state that was saved");
            }
        });
    }

    private void compare(long index, Step first, Step step) {
        String where = "the replicas of group " + name + " differ at entry " + index + ", " + step.call + ": ";
        if (!Arrays.equals(first.command, step.command)) {
            throw violation("S5", where + first.incarnation + " holds a different command there, " + first.call);
        }
        for (Map.Entry<String, Long> part : first.digests.entrySet()) {
            if (!part.getValue().equals(step.digests.get(part.getKey()))) {
                throw violation(
                        "S20",
                        where + "the state of bean " + part.getKey() + " on " + first.incarnation
                                + " differs from that on " + step.incarnation + ADVICE);
            }
        }
        if (!Arrays.equals(first.result, step.result)) {
            throw violation(
                    "S20",
                    where + "its result on " + first.incarnation + " differs from that on " + step.incarnation
                            + ADVICE);
        }
    }

    private InvariantViolation violation(String invariant, String facts) {
        InvariantViolation violation = new InvariantViolation(invariant, facts);
        if (found == null) {
            found = violation;
        }
        return violation;
    }
}
