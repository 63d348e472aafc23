package io.muster.testing.linear;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a history is linearizable. It is if its operations can be ordered so that each takes effect between
 * its call and its return, and each result equals that of a {@link Model}.
 *
 * <p>An {@link Outcome.Ok} operation took effect once, and an {@link Outcome.Failed} operation never did. An
 * {@link Outcome.Unknown} operation takes effect at most once, at any time after its call, even long after the caller
 * gave up.
 *
 * <p>The algorithm is the backtracking search of Wing and Gong ("Testing and verifying concurrent objects", JPDC 17,
 * 1993) with two improvements by Lowe ("Testing for linearizability", Concurrency and Computation 29(4), 2017): it
 * skips a set of operations that has already led to the same state, and it keeps calls and returns in a linked list
 * from which operations are lifted. A history is linearizable if and only if the history of each key is (Herlihy and
 * Wing 1990), so each key is checked separately.
 *
 * <p>The problem is NP-complete. With at most <i>c</i> concurrent calls and <i>n</i> operations on a key, the search
 * visits at most <i>n</i> 2<sup>c</sup> <i>s</i> configurations, where <i>s</i> is the number of states that the same
 * operations can lead to. An operation of unknown outcome stays concurrent forever. When results are informative, as
 * with unique values, the search takes about <i>n</i> steps in practice. A step budget bounds the other cases;
 * exceeding it gives {@link Verdict.Undecided}, which is not a success. The search depth is limited by the heap, not by
 * the thread's stack.
 */
public final class Linearizability {
    /**
     * The default limit on the search effort for one key, counted in operations applied to the model. At the limit the
     * check gives up and reports the history as undecided.
     */
    public static final long STEPS_MAX = 20_000_000;

    private Linearizability() {}

    /**
     * Checks whether a history is linearizable, giving up after {@code STEPS_MAX} search steps for one key.
     *
     * @param model the sequential specification of one object
     * @param history the recorded calls
     * @return the verdict; {@link Verdict#demand} turns it into an assertion
     * @throws IllegalArgumentException if the model does not support the history
     */
    public static Verdict check(Model<?> model, History history) {
        return check(model, history, STEPS_MAX);
    }

    /**
     * Checks whether a history is linearizable, with the given limit on the search.
     *
     * @param model the sequential specification of one object
     * @param history the recorded calls
     * @param stepsMax number of model steps after which the search for one key is abandoned
     * @return a violation if any key has one, else undecided if any key is, else linearizable
     * @throws IllegalArgumentException if the model does not support the history
     */
    public static Verdict check(Model<?> model, History history, long stepsMax) {
        Map<String, List<Operation>> keys = new TreeMap<>();
        for (Operation each : history.operations()) {
            keys.computeIfAbsent(each.action().key(), _ -> new ArrayList<>()).add(each);
        }
        int operations = 0;
        int unknown = 0;
        long steps = 0;
        Verdict.@Nullable Undecided undecided = null;
        for (Map.Entry<String, List<Operation>> each : keys.entrySet()) {
            Verdict verdict = judge(model, each.getKey(), each.getValue(), stepsMax);
            switch (verdict) {
                case Verdict.Violation violation -> {
                    return violation;
                }
                case Verdict.Undecided gaveUp -> undecided = undecided == null ? gaveUp : undecided;
                case Verdict.Linearizable fine -> {
                    operations += fine.operations();
                    unknown += fine.unknown();
                    steps += fine.steps();
                }
            }
        }
        return undecided == null ? new Verdict.Linearizable(operations, unknown, keys.size(), steps) : undecided;
    }

    private static <S> Verdict judge(Model<S> general, String key, List<Operation> operations, long stepsMax) {
        Model<S> model = general.over(operations);
        List<Operation> effective = operations.stream()
                .filter(each -> !(each.outcome() instanceof Outcome.Failed))
                .toList();
        Search<S> search = new Search<>(model, effective, stepsMax);
        int unknown = (int) effective.stream()
                .filter(each -> each.outcome() instanceof Outcome.Unknown)
                .count();
        return switch (search.run()) {
            case FOUND -> new Verdict.Linearizable(effective.size(), unknown, 1, search.steps());
            case NONE -> new Explanation(key, effective, search).verdict(culprits(model, operations, stepsMax));
            case GAVE_UP -> new Verdict.Undecided(key, effective.size(), unknown, search.steps());
        };
    }

    /**
     * Returns the operations that were reported as failed but appear to have taken effect. The search is repeated with
     * failed operations allowed to take effect. If it then finds a valid order, the result lists the failed operations
     * in that order; otherwise the result is empty.
     */
    private static <S> List<Operation> culprits(Model<S> model, List<Operation> operations, long stepsMax) {
        List<Operation> relaxed = new ArrayList<>();
        IdentityHashMap<Operation, Operation> failed = new IdentityHashMap<>();
        for (Operation each : operations) {
            if (each.outcome() instanceof Outcome.Failed) {
                Operation open = new Operation(
                        each.process(), each.action(), each.called(), each.returned(), new Outcome.Unknown());
                failed.put(open, each);
                relaxed.add(open);
            } else {
                relaxed.add(each);
            }
        }
        if (failed.isEmpty()) {
            return List.of();
        }
        Search<S> search = new Search<>(model, relaxed, stepsMax / 100);
        if (search.run() != Search.End.FOUND) {
            return List.of();
        }
        List<Operation> culprits = new ArrayList<>();
        for (Operation each : search.order()) {
            Operation culprit = failed.get(each);
            if (culprit != null) {
                culprits.add(culprit);
            }
        }
        return Collections.unmodifiableList(culprits);
    }
}
