package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QueuedWorkflowsTest extends JobFixture {
    private WorkflowHandle<Integer> start(String key, List<Work> items) {
        return services().workflows().start(FanOut.class, key, items);
    }

    private long slotsInUse() {
        return services().queues().status("q").running();
    }

    @Test
    void parallelActivitiesShareTheSlotsOfTheirQueue() throws Exception {
        queue("concurrency", "3");
        partnerCalls = ActivityOptions.DEFAULT.withQueue("q").withTimeout(SECOND);
        open();
        var one = start("one", items("a", 12, 700));
        var two = start("two", items("b", 12, 700));
        pass(0.5);
        assertEquals(HistoryEntry.Outcome.PENDING, two.history().getLast().outcome());
        assertEquals(12, one.join(Duration.ofSeconds(20)));
        assertEquals(12, two.join(Duration.ofSeconds(20)));
        assertEquals(24, starts.size());
        assertEquals(3, mostAtOnce());
    }

    @Test
    void aCancellationEndsTheWaitOfActivities() {
        queue("concurrency", "1");
        partnerCalls = ActivityOptions.DEFAULT.withQueue("q");
        open();
        services().queues().pause("q");
        var run = start("k", items("a", 3, 0));
        pass(3);
        run.cancel();
        pass(1);
        assertEquals(
                List.of(WorkflowState.CANCELLED, "compensated"),
                List.of(run.describe().state(), run.describe().status()));
        assertEquals(0, services().queues().status("q").waiting());
        assertEquals(List.of(), starts);
    }

    @Test
    void anAttemptThatMayHaveBegunGetsItsOutcomeBeforeTheCompensations() {
        queue("rate", "1/20s");
        partnerCalls = ActivityOptions.DEFAULT.withQueue("q");
        open();
        start("k", items("a", 1, 1000));
        awaitStarts(1);
        restartAll();
        var run = services().workflows().handle(FanOut.class, "k");
        run.cancel();
        pass(3);
        assertFalse(run.describe().state().closed());
        pass(25);
        assertEquals(HistoryEntry.Outcome.OK, run.history().getFirst().outcome());
    }

    @Test
    void anExecutionHoldsOneSlotForItselfItsActivitiesAndItsChildren() throws Exception {
        queue("concurrency", "1");
        workflowQueue = "q";
        partnerCalls = ActivityOptions.DEFAULT.withQueue("q");
        open();
        var first = services().workflows().start(Parent.class, "first", items("a", 2, 2000));
        var second = start("second", items("b", 1, 0));
        pass(1);
        assertEquals(List.of("a0", "a1"), started().stream().sorted().toList());
        assertEquals("a slot of queue 'q'", second.describe().waitingFor());
        assertEquals(2, first.join(Duration.ofSeconds(5)));
        assertEquals(1, second.join(Duration.ofSeconds(5)));
    }

    @Test
    void aParkedExecutionGivesItsSlotUpAndWaitsForAnotherWhenItIsResumed() {
        queue("concurrency", "1");
        workflowQueue = "q";
        open();
        var buggy = start("buggy", List.of());
        pass(1);
        assertEquals(WorkflowState.PARKED, buggy.describe().state());
        assertEquals(0, slotsInUse());
        start("slow", items("a", 1, 3000));
        awaitStarts(1);
        buggy.resume();
        pass(1);
        assertEquals("a slot of queue 'q'", buggy.describe().waitingFor());
        pass(3);
        assertEquals(WorkflowState.PARKED, buggy.describe().state());
    }

    @Test
    void childrenAndActivitiesInheritTheQueueKey() {
        queue("key-concurrency", "1");
        partnerCalls = ActivityOptions.DEFAULT.withQueue("q");
        open();
        for (String tenant : List.of("a", "b")) {
            services()
                    .workflows()
                    .start(Parent.class, tenant, items(tenant, 3, 5000), StartOptions.DEFAULT.withQueueKey(tenant));
        }
        pass(1);
        assertEquals(List.of("a0", "b0"), started().stream().sorted().toList());
        services().workflows().handle(Parent.class, "a").terminate("stop");
        pass(6);
        assertEquals(1, slotsInUse());
    }

    /** Is parked while its child runs, and passes a large argument if it has no items. */
    record Careless(Partner partner) implements WorkflowCode<List<Work>, Integer> {
        @Override
        public Integer run(List<Work> items, WorkflowContext wf) throws Exception {
            if (items.isEmpty()) {
                partner.call(Work.of("x".repeat(2000), 0));
                return 0;
            }
            wf.child(FanOut.class, items);
            throw new IllegalStateException("a planned bug");
        }
    }

    private WorkflowHandle<Integer> startCareless(List<Work> items) {
        for (String id : cluster.sim().ids()) {
            Partner partner = partners.get(id);
            cluster.on(id)
                    .workflowRegistry()
                    .register(
                            Careless.class,
                            WorkflowOptions.named("careless").withQueue(workflowQueue),
                            () -> new Careless(partner));
        }
        return services().workflows().start(Careless.class, "k", items);
    }

    @Test
    void aParkedParentKeepsItsSlotUntilItsChildHasEnded() {
        queue("concurrency", "1");
        workflowQueue = "q";
        open();
        startCareless(items("child", 1, 3000));
        awaitStarts(1);
        start("other", items("other", 1, 0));
        awaitStarts(2);
        assertEquals(1, mostAtOnce());
    }

    @Test
    void aRestartedChildNeedsASlotOfItsOwn() {
        queue("concurrency", "1");
        workflowQueue = "q";
        open();
        services().workflows().start(Parent.class, "p", List.of(new Work("a", 0, 1)));
        pass(2);
        services().queues().pause("q");
        var child =
                services().workflows().handle(FanOut.class, starts.getFirst().key());
        child.restart();
        pass(2);
        assertEquals("a slot of queue 'q'", child.describe().waitingFor());
    }

    @Test
    void anArgumentThatDoesNotFitACommandCanWaitToo() throws Exception {
        properties.put("muster.limits.command-size", "1024");
        queue("concurrency", "1");
        partnerCalls = ActivityOptions.DEFAULT.withQueue("q");
        open();
        assertEquals(0, startCareless(List.of()).join(Duration.ofSeconds(5)));
    }
}
