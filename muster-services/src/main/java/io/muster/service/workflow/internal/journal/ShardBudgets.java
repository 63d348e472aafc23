package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.budgets.Budget;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardUsage;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Describes the failures and receipts of each shard as a budget, with the times for which their types keep them. */
public final class ShardBudgets {
    /** The retention that is assumed for a type whose code this node lacks. */
    private static final Duration DEFAULT_RETENTION =
            WorkflowOptions.named("any").retention();

    private ShardBudgets() {}

    /** Returns the budgets of the shards that hold failures or receipts. */
    public static List<Budget> of(Map<ShardId, ShardUsage> shards, WorkflowCatalog catalog) {
        return shards.entrySet().stream()
                .filter(shard -> !shard.getValue().holders().isEmpty())
                .map(shard -> of(shard.getKey(), shard.getValue(), catalog))
                .toList();
    }

    private static Budget of(ShardId shard, ShardUsage usage, WorkflowCatalog catalog) {
        List<Budget.Part> parts = new ArrayList<>();
        for (ShardUsage.Holder holder : usage.holders()) {
            WorkflowType type = catalog.workflow(holder.type());
            Duration retention =
                    type == null ? DEFAULT_RETENTION : type.options().retention();
            Duration window = type == null || type.keyWindow() == 0 ? retention : Duration.ofMillis(type.keyWindow());
            parts.add(new Budget.Part("failures of " + holder.type(), holder.failures(), retention));
            parts.add(new Budget.Part("receipts of " + holder.type(), holder.receipts(), window));
        }
        ShardUsage.Holder largest = usage.holders().getFirst();
        String remedy = largest.failures() > largest.receipts()
                ? "retry or delete the failures of '" + largest.type() + "', or shorten its retention"
                : "shorten the keyWindow of '" + largest.type() + "'";
        return new Budget(
                "failures and receipts in " + shard.name(),
                remedy + ", or raise muster.shard.max-bytes",
                usage.budget(),
                parts);
    }
}
