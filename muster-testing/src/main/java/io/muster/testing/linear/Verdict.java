package io.muster.testing.linear;

import java.util.List;

/** The result of a linearizability check. */
public sealed interface Verdict {
    /**
     * The history is linearizable.
     *
     * @param operations number of operations checked, excluding failed ones
     * @param unknown how many of them have an unknown outcome
     * @param keys the number of distinct keys in the history
     * @param steps how many times the search applied an operation to the model
     */
    record Linearizable(int operations, int unknown, int keys, long steps) implements Verdict {}

    /**
     * The history of one key is not linearizable.
     *
     * @param key the key whose operations have no valid order
     * @param prefix the longest linearizable prefix, in linearization order
     * @param misfits the operations that cannot follow {@code prefix} because of the results they returned; the list
     *     starts with the one that returned first, and omits operations that began after that
     * @param explanation a description of the violation
     */
    record Violation(String key, List<Operation> prefix, List<Operation> misfits, String explanation)
            implements Verdict {
        /** Makes immutable copies of both lists of operations. */
        public Violation {
            prefix = List.copyOf(prefix);
            misfits = List.copyOf(misfits);
        }
    }

    /**
     * The check reached its step limit without deciding whether the history is linearizable, which counts as a failure.
     * Fewer operations per key, unique values and fewer unknown outcomes make a history easier to check.
     *
     * @param key the key whose operations could not be decided
     * @param operations the number of operations on that key
     * @param unknown how many of them have an unknown outcome
     * @param steps how many times the search applied an operation to the model
     */
    record Undecided(String key, int operations, int unknown, long steps) implements Verdict {}

    /**
     * Throws unless the history is linearizable.
     *
     * @throws AssertionError if the history is not linearizable, the check reached its step limit, or no call was
     *     answered; the message explains which
     */
    default void demand() {
        if (this instanceof Linearizable fine && fine.operations == fine.unknown) {
            throw new AssertionError("no call was answered, so there was nothing to check: " + text());
        }
        if (!(this instanceof Linearizable)) {
            throw new AssertionError(text());
        }
    }

    /**
     * Returns a description of the verdict.
     *
     * @return one line, or the explanation of a violation
     */
    default String text() {
        return switch (this) {
            case Linearizable(int operations, int unknown, int keys, long steps) ->
                "linearizable: " + operations + " operations of " + keys + " keys, " + unknown
                        + " of them of unknown outcome, " + steps + " steps";
            case Violation violation -> violation.explanation;
            case Undecided(String key, int operations, int unknown, long steps) ->
                "UNKNOWN, which counts as a failure: gave up after " + steps + " steps on key '" + key + "' with "
                        + operations + " operations, " + unknown + " of them of unknown outcome. Record fewer"
                        + " operations per key, unique values, or fewer unknown outcomes";
        };
    }
}
