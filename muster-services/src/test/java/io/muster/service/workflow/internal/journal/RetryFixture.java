package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** A partner that is down until an execution has failed, and the keys under which it was called. */
abstract class RetryFixture extends JournalFixture {
    volatile boolean partnerUp;

    /** Has its effect "try1" in any case, and loses the answer while the partner is down. */
    void charge(Work work) {
        work.flaky(partnerUp ? 0 : 99);
    }

    WorkflowHandle<String> failed(Script script) {
        WorkflowHandle<String> run = start("order", script);
        reach(run, WorkflowState.FAILED);
        partnerUp = true;
        return run;
    }

    /** Asserts how often an effect has run, and under how many keys. */
    void assertRuns(String effect, int runs, int distinctKeys) {
        List<String> used = IntStream.range(0, effects.size())
                .filter(i -> effects.get(i).equals(effect))
                .mapToObj(keys::get)
                .toList();
        assertEquals(
                List.of(runs, distinctKeys),
                List.of(used.size(), Set.copyOf(used).size()),
                effect + " " + used);
    }

    static List<String> names(List<RetryStep> steps) {
        return steps.stream()
                .map(step -> step.name() + (step.newKey() ? " anew" : ""))
                .toList();
    }

    /** Reserves, mails and charges. Only the reservation has a compensation. */
    String saga(WorkflowContext wf, Work work) {
        work.a("reserve");
        wf.compensate(() -> work.b("release"));
        work.b("mail");
        charge(work);
        return "done";
    }
}
