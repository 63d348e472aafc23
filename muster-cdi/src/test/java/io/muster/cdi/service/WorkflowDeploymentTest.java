package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.Container;
import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WorkflowDeploymentTest {
    @Workflow
    static class Idle {}

    @Workflow(retention = "soon")
    @ApplicationScoped
    static class Shared implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return input;
        }
    }

    @Workflow
    static class Careless implements WorkflowCode<Thread, String> {
        @Inject
        Chores chores;

        @Override
        public String run(Thread input, WorkflowContext wf) throws Exception {
            input.join();
            wf.compensate(() -> chores.twin(UUID.randomUUID().toString()));
            chores.both();
            try {
                return stamp();
            } catch (Throwable all) {
                return "";
            }
        }

        private String stamp() {
            return Instant.now().toString();
        }

        @Activity
        void own() {}
    }

    @Dependent
    static class Chores {
        void both() {
            twin("");
        }

        @Activity
        final void hidden() {}

        @Activity(retries = -1)
        void negative() {}

        @Activity(timeout = "30")
        void unit() {}

        @Activity
        void opaque(Object value) {}

        @Activity
        CompletableFuture<String> later() {
            return new CompletableFuture<>();
        }

        @Activity(sql = true)
        @Transactional(Transactional.TxType.REQUIRES_NEW)
        void book() {}

        @Activity
        void twin(String text) {
            System.out.println(System.nanoTime());
        }

        @Activity
        void twin(int number) {}
    }

    @Test
    void reportsAllMistakesWithTheirMethods() {
        String message = assertThrows(
                        RuntimeException.class,
                        () -> Container.of(Idle.class, Shared.class, Careless.class, Chores.class))
                .getMessage();
        for (String expected : List.of(
                "1670 Idle.run: is missing",
                "1670 Shared.run: needs a new instance",
                "1671 Shared.run: retention: ",
                "1671 Careless.run: the input of Careless.run",
                "1673 Careless.own: is an activity in a workflow",
                "1673 Chores.hidden: cannot be intercepted",
                "1672 Chores.negative: retries is -1",
                "1672 Chores.unit: timeout: ",
                "1672 Chores.opaque: ",
                "1672 Chores.later: Chores.later returns a future",
                "1672 Chores.twin: another activity has the name",
                "1674 Chores.book: has sql = true and @Transactional(REQUIRES_NEW)",
                "1675 Careless.run: calls Thread.join in Careless.run",
                "1675 Careless.run: calls UUID.randomUUID in Careless.run",
                "1675 Careless.run: calls Instant.now in Careless.stamp. Use WorkflowContext.now()",
                "1675 Careless.run: catches Throwable or Error",
                "1675 Careless.run: reaches a call of Chores.twin from its own class")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
        assertFalse(message.contains("nanoTime"), message);
    }
}
