package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@MusterTest(
        nodes = 1,
        beans = {ActivityJournalTest.Shipment.class, ActivityJournalTest.Quote.class, ActivityJournalTest.Labels.class},
        config = "muster.shards=1")
class ActivityJournalTest {
    @ApplicationScoped
    static class Labels {
        private int printed;

        @Activity
        int print() {
            return ++printed;
        }

        @Activity(pure = true)
        int price(int grams) {
            return 2 * grams;
        }
    }

    @Workflow
    static class Shipment implements WorkflowCode<Void, Integer> {
        @Inject
        Labels labels;

        @Override
        public Integer run(Void none, WorkflowContext wf) {
            int label = labels.print();
            // A wait of this length unwinds the code, so that it is replayed afterwards.
            wf.sleep(Duration.ofSeconds(5));
            return label;
        }
    }

    @Workflow
    static class Quote implements WorkflowCode<Integer, Boolean> {
        @Inject
        Labels labels;

        @Override
        public Boolean run(Integer grams, WorkflowContext wf) {
            var before = wf.now();
            return labels.price(labels.price(grams)) == 4 * grams && wf.now().equals(before);
        }
    }

    @Test
    void aPureActivityContinuesWithoutTheTimeOfAnEntry(Sim sim) throws Exception {
        Workflows workflows = sim.bean("n1", Workflows.class);
        workflows.start(Quote.class, "first use", 1);
        sim.advance(Duration.ofSeconds(2));
        assertTrue(workflows.execute(Quote.class, "q", 5, Duration.ofSeconds(10)));
        var node = sim.bean("n1", ServiceRuntime.class).services().node();
        assertTrue(node.metrics().get("muster_shard_level{group=\"muster-shard-0\"}") >= 8);
    }

    @Test
    void aReplayTakesTheResultOfAnActivityBeanFromTheJournal(Sim sim) throws Exception {
        Workflows workflows = sim.bean("n1", Workflows.class);
        workflows.start(Shipment.class, "s", null);
        sim.advance(Duration.ofSeconds(10));

        assertEquals(1, workflows.handle(Shipment.class, "s").join(Duration.ofSeconds(10)));
        assertEquals(2, sim.bean("n1", Labels.class).print(), "the workflow has printed one label");
    }
}
