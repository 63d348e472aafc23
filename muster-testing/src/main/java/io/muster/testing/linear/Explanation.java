package io.muster.testing.linear;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Describes a linearizability violation with as few operations as possible. */
final class Explanation {
    /**
     * The maximum number of model states that are kept to explain a linearizability violation. The report lists the
     * result that the offending operation should have returned in these states.
     */
    static final int STATES_MAX = 8;

    private static final int PREFIX_SHOWN = 8;
    private static final int MISFITS_SHOWN = 20;

    private final String key;
    private final List<Operation> prefix;
    private final Operation stopper;
    private final List<@Nullable String> expected;
    private final List<Operation> misfits;

    /**
     * Creates the explanation of why {@code search} found no linearizable order for the operations on a key. {@code
     * all} holds those operations, except the ones that definitely had no effect.
     */
    Explanation(String key, List<Operation> all, Search<?> search) {
        this.key = key;
        prefix = search.order();
        stopper = search.stopper();
        expected = search.expected();
        misfits = misfits(all);
    }

    /**
     * Returns the operations to report as conflicting. The first is the one whose return makes the history
     * non-linearizable. The others are the successful operations that began before that return and that the search has
     * not ordered.
     */
    private List<Operation> misfits(List<Operation> all) {
        List<Operation> rest = new ArrayList<>(List.of(stopper));
        // Compare by identity, because two distinct operations may be equal.
        Set<Operation> placed = Collections.newSetFromMap(new IdentityHashMap<>());
        placed.addAll(prefix);
        placed.add(stopper);
        for (Operation each : all) {
            boolean answered = each.outcome() instanceof Outcome.Ok;
            if (answered && each.called() <= stopper.returned() && !placed.contains(each)) {
                rest.add(each);
            }
        }
        return rest;
    }

    /**
     * Returns the verdict that the history is not linearizable, with a text that lists the longest valid order and the
     * operations that cannot follow it.
     *
     * @param culprits the failed operations that would make the history linearizable if they had taken effect; may be
     *     empty
     */
    Verdict.Violation verdict(List<Operation> culprits) {
        StringBuilder text = new StringBuilder();
        text.append("key '").append(key).append("' is not linearizable: no order of its operations explains '");
        text.append(stopper).append("'\n");
        text.append("  longest linearizable prefix, ").append(prefix.size()).append(" operations");
        if (prefix.size() > PREFIX_SHOWN) {
            text.append(", the last ").append(PREFIX_SHOWN);
        }
        text.append(":\n");
        lines(text, prefix.subList(Math.max(0, prefix.size() - PREFIX_SHOWN), prefix.size()));
        text.append("  cannot follow it:\n");
        lines(text, misfits.subList(0, Math.min(MISFITS_SHOWN, misfits.size())));
        if (misfits.size() > MISFITS_SHOWN) {
            text.append("    and ").append(misfits.size() - MISFITS_SHOWN).append(" more\n");
        }
        text.append("  the model's result for the first: ");
        text.append(
                String.join(" or ", expected.stream().map(HistoryText::value).toList()));
        if (expected.size() >= STATES_MAX) {
            text.append(" or others");
        }
        if (!culprits.isEmpty()) {
            text.append("\n  it would be linearizable if these operations, reported as failed, had taken effect:\n");
            lines(text, culprits);
        }
        return new Verdict.Violation(key, prefix, misfits, text.toString().stripTrailing());
    }

    private static void lines(StringBuilder text, List<Operation> operations) {
        for (Operation each : operations) {
            text.append("    ").append(each).append('\n');
        }
    }
}
