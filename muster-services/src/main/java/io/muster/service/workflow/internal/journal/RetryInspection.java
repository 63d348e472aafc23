package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.replay.DrySteps;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.FormerSteps;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RetryPlan;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a retry before it is written. It reads the execution and the children that would continue, lists the steps
 * that would run again, and throws if an effect could happen twice.
 */
final class RetryInspection {
    private static final int LISTED_MAX = JournalTables.SLOTS_MAX;

    private final JournalEngine engine;
    private final PartClient<JournalState, JournalCommand, JournalReply> client;
    private final RunKey root;
    private final int slot;
    private final boolean anew;
    private final List<RetryStep> steps = new ArrayList<>();
    private final List<JournalCommand.Explain> explanations = new ArrayList<>();
    private final Deque<RunKey> children = new ArrayDeque<>();

    RetryInspection(
            JournalEngine engine,
            PartClient<JournalState, JournalCommand, JournalReply> client,
            RunKey root,
            int slot,
            boolean anew) {
        this.engine = engine;
        this.client = client;
        this.root = root;
        this.slot = slot;
        this.anew = anew;
    }

    /** Returns the recorded steps that the retry would run again. */
    List<RetryStep> steps() {
        return steps;
    }

    /** Returns the commands that must precede the retry. */
    List<JournalCommand.Explain> explanations() {
        return explanations;
    }

    RetryInspection inspect() {
        JournalTables.Copy copy = read(root);
        if (copy == null) {
            throw engine.missing(root);
        }
        String refusal = RetryPlan.refusal(copy, slot);
        if (refusal != null) {
            throw Refusals.unfit(root.type(), root.key(), refusal);
        }
        RetryPlan plan = new RetryPlan(explained(root, copy), slot, anew);
        if (plan.resumes()) {
            Slot failed = copy.slots().get(copy.execution().retry());
            if (failed != null) {
                list(root, copy.execution().retry(), failed.name(), false);
            }
            return this;
        }
        add(root, plan, true);
        while (!children.isEmpty()) {
            addChild(children.removeFirst());
        }
        return this;
    }

    private JournalTables.@Nullable Copy read(RunKey key) {
        JournalQueries.Data data = client.read(engine.shard(key), Consistency.LINEARIZABLE, JournalQueries.DATA, key);
        return data == null ? null : data.copy();
    }

    private void add(RunKey key, RetryPlan plan, boolean ended) {
        // Only a closed execution is refused: a child that is still compensating records what it undoes.
        if (ended && plan.lacksUndoneSteps()) {
            throw Refusals.unfit(
                    key.type(),
                    key.key(),
                    "has compensated below command level 4, and this node has no code that"
                            + " replays it to find the undone steps: retry on a node with that code, or"
                            + " check the effects and retry " + root
                            + (key.equals(root) ? " from a chosen step" : " anew from the slot of its child"));
        }
        List<FormerSteps.Step> all = new ArrayList<>(plan.effectsTakenOut());
        all.addAll(plan.unreached());
        for (FormerSteps.Step step : all) {
            boolean continues = step.use() == FormerSteps.Use.KEY && step.row().kind() == HistoryEntry.Kind.CHILD;
            if (continues) {
                children.add(step.child());
            } else if (step.use() != FormerSteps.Use.OUTCOME
                    && (step.beforeFailure() || step.row().phase() != Slot.Phase.OK)) {
                list(key, step.slot(), step.row().name(), step.use() == FormerSteps.Use.NONE);
            }
        }
    }

    private void addChild(RunKey key) {
        JournalTables.Copy copy = read(key);
        if (copy != null && copy.execution().state() == WorkflowState.COMPLETED) {
            return;
        }
        if (copy == null || RetryPlan.lacksJournal(copy)) {
            throw Refusals.unfit(key.type(), key.key(), RetryPlan.CHILD_GONE);
        }
        add(
                key,
                RetryPlan.ofChild(explained(key, copy), false),
                copy.execution().state().closed());
    }

    private void list(RunKey key, int at, String name, boolean newKey) {
        if (steps.size() < LISTED_MAX) {
            steps.add(new RetryStep(key.type(), key.key(), at, name, newKey));
        }
    }

    /** Replays an execution that has closed below command level 4, to learn what that level has not recorded. */
    private JournalTables.Copy explained(RunKey key, JournalTables.Copy copy) {
        Execution run = copy.execution();
        Extras.Compensations known = run.extras().compensations();
        WorkflowType code = engine.catalog().workflow(key.type());
        if (!run.state().closed()
                || code == null
                || known == null
                || (known.undone() != null && run.extras().retryPoint() != null)) {
            return copy;
        }
        DrySteps replay = new DrySteps(code, key, copy);
        Ending ending;
        try {
            ending = replay.replay(client.node().host());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusals.unfit(key.type(), key.key(), "was not retried, because the caller was interrupted");
        }
        Extras.Compensations found = replay.compensations();
        if (!(ending instanceof Ending.Closed) || found == null || found.firstSlot() != known.firstSlot()) {
            return copy;
        }
        var explain = new JournalCommand.Explain(key, run.updated(), known.and(found), replay.retryPoint());
        explanations.add(explain);
        return copy.explained(explain);
    }
}
