package io.muster.temporal;

import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The workflow whose Temporal histories are recorded. Its input selects the steps. The histories contain the names and
 * the order of those steps, so add to it and change nothing.
 *
 * @param work the activities
 * @param trace receives what the code has seen, at its end
 */
record ReleasedWorkflow(Work work, Consumer<String> trace) implements WorkflowCode<String, String> {
    static final String NAME = "released";

    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofHours(1);

    interface Work {
        String run(String step);
    }

    static void register(WorkflowRegistry registry, Work activities, Consumer<String> trace) {
        Work work = registry.activities(
                Work.class,
                activities,
                method -> ActivityOptions.DEFAULT.withRetries(2).withBackoff(Backoff.CONSTANT, SHORT));
        registry.register(ReleasedWorkflow.class, WorkflowOptions.named(NAME), () -> new ReleasedWorkflow(work, trace));
    }

    @Override
    public String run(String plan, WorkflowContext wf) {
        wf.status(plan);
        wf.compensate(() -> trace.accept(work.run("undo first")));
        wf.compensate(() -> trace.accept(work.run("undo second")));
        String result = switch (plan) {
            case "retry" -> work.run("flaky");
            case "timers" -> {
                wf.sleep(SHORT);
                yield wf.receive("never", String.class, SHORT).orElse("no signal");
            }
            case "signals" -> wf.receive("go", String.class, LONG).orElseThrow() + wf.receive("note", Integer.class);
            case "children" -> wf.child(ReleasedWorkflow.class, "child").join();
            case "any" -> {
                Task<String> quick = wf.start(() -> work.run("quick"));
                yield wf.any(wf.timer(LONG), quick).equals(quick) ? quick.join() : "the timer";
            }
            case "cancel" -> work.run("before") + wf.receive("never", String.class);
            case "failure" -> throw new WorkflowFailure(work.run("declined"));
            case "continue" -> {
                wf.receive("go", String.class);
                yield wf.continueAsNew("continued");
            }
            case "continued" -> "note " + wf.receive("note", Integer.class);
            default -> work.run(plan);
        };
        trace.accept(result);
        return result;
    }
}
