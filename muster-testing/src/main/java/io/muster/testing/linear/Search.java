package io.muster.testing.linear;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The depth-first search for a linearization of one key, over the completed operations and on an explicit stack.
 * {@link Linearizability} describes the algorithm. Three rules keep unknown outcomes cheap:
 *
 * <ul>
 *   <li>An operation of unknown outcome is placed only directly before a completed one. It is tried only when no
 *       completed operation fits without it, and small sets are tried before large ones.
 *   <li>Of equal operations, the one called first is used first, because it explains everything that a later one does.
 *   <li>A configuration that used more of them to reach the same point is skipped ({@link Seen}).
 * </ul>
 */
final class Search<S> {
    /** The maximum number of cached search states, which limits memory use to a few hundred megabytes. */
    private static final int SEEN_MAX = 2_000_000;

    private static final long FINGERPRINTS = 0x6d75_7374_6572L;

    /** How a search ended. */
    enum End {
        /** A linearization exists. */
        FOUND,
        /** No linearization exists. */
        NONE,
        /** The search reached its step limit before it could decide whether the history is linearizable. */
        GAVE_UP
    }

    /**
     * One possible model state at a point in the search. There can be several, because operations of unknown outcome
     * may or may not have taken effect. If {@code parent} is not null, this state results from applying the operation
     * numbered {@code unknown} to the parent's state.
     */
    private record Branch<S>(
            S state, Chosen chosen, @Nullable Branch<S> parent, int unknown) {}

    /** A frame of the search stack: the operation linearized last, and the alternatives still to try after it. */
    private static final class Node<S> {
        /**
         * The model state just before {@link #operation} was applied, or null at the start of the search. The search
         * uses it to report the order of operations that it found.
         */
        private final @Nullable Branch<S> from;

        private final int operation;
        private final List<Branch<S>> branches = new ArrayList<>(1);
        private int branch;
        private int cursor;

        Node(@Nullable Branch<S> from, int operation, Branch<S> start, int cursor) {
            this.from = from;
            this.operation = operation;
            this.branches.add(start);
            this.cursor = cursor;
        }

        Branch<S> current() {
            return branches.get(branch);
        }
    }

    private final Model<S> model;
    private final List<Operation> finished = new ArrayList<>();
    private final List<Operation> unknown = new ArrayList<>();
    /** For each operation of unknown outcome, the index of the previous such operation with an equal action, or -1. */
    private final int[] previousEqual;

    private final long[] high;
    private final long[] low;
    private final Timeline timeline;
    private final Seen<S> seen = new Seen<>();
    private final List<Node<S>> stack = new ArrayList<>();
    private final long stepsMax;
    private long steps;
    private long highSum;
    private long lowSum;

    /**
     * A copy of the search stack at the furthest point that the search has reached in the history. It is used to
     * explain why the history is not linearizable. Its first {@code common} frames equal those of the current stack and
     * need not be copied again.
     */
    private final List<Node<S>> furthest = new ArrayList<>();

    private int common;
    /**
     * The number of the furthest event in the history at which the search had to backtrack, or -1 if it has not
     * backtracked. That event is the return of an operation that fitted no order. {@code frontStates} holds the model
     * states that were possible there.
     */
    private int front = -1;

    private final List<S> frontStates = new ArrayList<>();

    /**
     * Prepares a search for a linearizable order of the operations on one key. The search gives up after {@code
     * stepsMax} steps. The list must not contain operations that definitely failed.
     */
    Search(Model<S> model, List<Operation> operations, long stepsMax) {
        this.model = model;
        this.stepsMax = stepsMax;
        for (Operation each : operations) {
            switch (each.outcome()) {
                case Outcome.Ok _ -> finished.add(each);
                case Outcome.Unknown _ -> unknown.add(each);
                case Outcome.Failed _ -> throw new IllegalStateException("'" + each + "' never took effect");
            }
        }
        unknown.sort(Comparator.comparingLong(Operation::called));
        timeline = new Timeline(finished);
        previousEqual = previousEqual(unknown);
        SplittableRandom random = new SplittableRandom(FINGERPRINTS);
        high = random.longs(finished.size()).toArray();
        low = random.longs(finished.size()).toArray();
    }

    private static int[] previousEqual(List<Operation> unknown) {
        int[] previousEqual = new int[unknown.size()];
        Map<Action, Integer> latest = new HashMap<>();
        for (int i = 0; i < previousEqual.length; i++) {
            Integer before = latest.put(unknown.get(i).action(), i);
            previousEqual[i] = before == null ? -1 : before;
        }
        return previousEqual;
    }

    End run() {
        Branch<S> start = new Branch<>(model.initial(), Chosen.NONE, null, -1);
        seen.add(0, 0, start.state, start.chosen);
        stack.add(new Node<>(null, -1, start, timeline.first()));
        while (!timeline.isEmpty()) {
            if (steps + seen.compared() > stepsMax || seen.size() > SEEN_MAX) {
                return End.GAVE_UP;
            }
            Node<S> node = stack.getLast();
            int event = node.cursor;
            if (timeline.isCall(event)) {
                node.cursor = timeline.after(event);
                tryNext(node, timeline.operation(event));
            } else if (!nextBranch(node, event)) {
                note(event);
                if (stack.size() == 1) {
                    return End.NONE;
                }
                stack.removeLast();
                common = Math.min(common, stack.size());
                toggle(node.operation);
                timeline.putBack(node.operation);
            }
        }
        return End.FOUND;
    }

    /**
     * Tries to append a completed operation to the order built so far. Does nothing if the model gives a different
     * result, or if the search has already visited the resulting state.
     */
    private void tryNext(Node<S> node, int operation) {
        Branch<S> branch = node.current();
        Operation candidate = finished.get(operation);
        steps++;
        Model.Step<S> step = model.step(branch.state, candidate.action());
        if (!fits(step, candidate)) {
            return;
        }
        toggle(operation);
        if (!seen.add(highSum, lowSum, step.state(), branch.chosen)) {
            toggle(operation);
            return;
        }
        timeline.lift(operation);
        Branch<S> start = new Branch<>(step.state(), branch.chosen, null, -1);
        stack.add(new Node<>(branch, operation, start, timeline.first()));
    }

    private static boolean fits(Model.Step<?> step, Operation operation) {
        return operation.outcome() instanceof Outcome.Ok ok && Objects.equals(ok.value(), step.answer());
    }

    private void toggle(int operation) {
        highSum ^= high[operation];
        lowSum ^= low[operation];
    }

    /**
     * Moves the search frame {@code node} on to its next possible model state, and returns false if none is left.
     * Called after all completed operations have been tried in the current state.
     *
     * <p>An operation of unknown outcome may have taken effect at this point. The states that such operations would
     * produce are therefore added to the frame first.
     *
     * @param barrier the earliest return event of an operation that is not ordered yet; operations called after that
     *     event cannot come next
     */
    private boolean nextBranch(Node<S> node, int barrier) {
        Branch<S> branch = node.current();
        long latest = timeline.time(barrier);
        for (int i = 0; i < previousEqual.length && unknown.get(i).called() <= latest; i++) {
            boolean turn = previousEqual[i] < 0 || branch.chosen.has(previousEqual[i]);
            if (turn && !branch.chosen.has(i)) {
                steps++;
                S state = model.step(branch.state, unknown.get(i).action()).state();
                Chosen chosen = branch.chosen.with(i);
                if (seen.add(highSum, lowSum, state, chosen)) {
                    node.branches.add(new Branch<>(state, chosen, branch, i));
                }
            }
        }
        node.branch++;
        node.cursor = timeline.first();
        return node.branch < node.branches.size();
    }

    /**
     * Called before the search backtracks at the given event of the history. If no attempt has got further, saves the
     * operations ordered so far and the model states, so that a violation can be explained.
     */
    private void note(int event) {
        if (event < front) {
            return;
        }
        boolean further = event > front || stack.size() > furthest.size();
        if (event > front) {
            front = event;
            frontStates.clear();
        }
        for (Branch<S> each : stack.getLast().branches) {
            if (frontStates.size() >= Explanation.STATES_MAX) {
                break;
            }
            if (!frontStates.contains(each.state)) {
                frontStates.add(each.state);
            }
        }
        if (further) {
            remember();
        }
    }

    private void remember() {
        furthest.subList(common, furthest.size()).clear();
        furthest.addAll(stack.subList(common, stack.size()));
        common = stack.size();
    }

    long steps() {
        return steps + seen.compared();
    }

    /**
     * Returns the linearization found, or else the longest partial one, including the operations of unknown outcome
     * that it uses.
     */
    List<Operation> order() {
        List<Operation> order = new ArrayList<>();
        for (Node<S> node : timeline.isEmpty() ? stack : furthest) {
            List<Operation> before = new ArrayList<>();
            for (Branch<S> each = node.from; each != null && each.unknown >= 0; each = each.parent) {
                before.add(unknown.get(each.unknown));
            }
            Collections.reverse(before);
            order.addAll(before);
            if (node.operation >= 0) {
                order.add(finished.get(node.operation));
            }
        }
        return order;
    }

    /** Returns the first operation whose return makes the history non-linearizable. */
    Operation stopper() {
        return finished.get(timeline.operation(front));
    }

    /**
     * Returns the results that the model would have allowed for {@link #stopper}, the operation that the search could
     * not order.
     */
    List<@Nullable String> expected() {
        List<@Nullable String> answers = new ArrayList<>();
        for (S state : frontStates) {
            String answer = model.step(state, stopper().action()).answer();
            if (!answers.contains(answer)) {
                answers.add(answer);
            }
        }
        return answers;
    }
}
