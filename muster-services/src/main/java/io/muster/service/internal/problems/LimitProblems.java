package io.muster.service.internal.problems;

import io.muster.MusterNode;
import io.muster.config.CountLimits;
import io.muster.internal.NodeInternals;
import java.util.List;

/** Lists the limits on counts that are nearly reached. */
record LimitProblems(MusterNode node) implements ProblemSource {
    @Override
    public void findProblems(Findings findings) {
        CountLimits limits = NodeInternals.of(node).limits();
        for (CountLimits.Limit limit : limits.all()) {
            // A node that finds nothing leaves the scope to the others, which may hold other shards.
            findings.addIfHeld(
                    "limit of " + limit.name() + (limit.replicated() ? "" : " on " + node.id()),
                    () -> limits.nearUse(limit)
                            .map(use -> List.of(ProblemKind.BUDGET_FILLING.create(
                                    limit.replicated() ? "" : node.id(), limit.name(), limit.message(), 1, use))));
        }
    }
}
