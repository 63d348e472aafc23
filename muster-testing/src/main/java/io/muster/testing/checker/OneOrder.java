package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.testing.linear.History;
import io.muster.testing.linear.Linearizability;
import io.muster.testing.linear.Models;
import io.muster.testing.linear.Verdict;

/**
 * Checks O10: the history of each key is linearizable. The check uses only the clients' requests and responses. A
 * search that exceeds its budget is a failure.
 */
public final class OneOrder implements Invariant {
    /**
     * The maximum number of steps of the linearizability search for one key. The default limit is too low for some
     * simulations: seed 4002492 needs 24 million steps for 15,890 operations, 32 of them with an unknown outcome.
     */
    private static final long STEPS_MAX = 5 * Linearizability.STEPS_MAX;

    /** Creates a linearizability checker for key-value histories. */
    public OneOrder() {}

    @Override
    public String id() {
        return "O10";
    }

    /**
     * Checks that a key-value history is linearizable.
     *
     * @param history a history of {@link Models#keyValue} operations
     * @return the verdict, with search statistics
     * @throws InvariantViolation if the history is not linearizable, or the search reaches its step limit
     */
    public Verdict.Linearizable judge(History history) {
        Verdict verdict = Linearizability.check(Models.keyValue(), history, STEPS_MAX);
        if (verdict instanceof Verdict.Linearizable fine) {
            return fine;
        }
        throw new InvariantViolation(id(), verdict.text());
    }
}
