package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Sensitive;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The values in the details of an execution, on nodes with and without its classes. */
@Tag("slow")
class SensitiveDataTest extends JournalFixture {
    private static final String NUMBER = "4111111111111111";
    private static final String PIN = "pin-7391";
    private static final String CARD = "{\"holder\":\"Ann\",\"number\":\"***\"}";

    public record Card(String holder, @Sensitive String number) {}

    public record Receipt(BigDecimal amount, Card card) {}

    public interface Bank {
        Receipt reserve(Card card);

        void charge(Card card, @Sensitive String pin);
    }

    private static final class RefusingBank implements Bank {
        @Override
        public Receipt reserve(Card card) {
            return new Receipt(new BigDecimal("19.90"), card);
        }

        @Override
        public void charge(Card card, String pin) {
            throw new IllegalStateException("refused " + card, new IllegalArgumentException("wrong " + pin));
        }
    }

    public record Pay(Bank bank) implements WorkflowCode<Card, String> {
        @Override
        public String run(Card card, WorkflowContext wf) {
            bank.reserve(card);
            bank.charge(wf.receive("card", Card.class), PIN);
            return "paid";
        }
    }

    static final class Logins {
        @SuppressWarnings("DoNotCallSuggester") // the engine calls it
        void call(@Sensitive String token) {
            throw new IllegalStateException("no login with " + token, new IllegalArgumentException("401 for " + token));
        }
    }

    public interface Issuer {
        Card issue(@Sensitive String pin);
    }

    public record Issue(Issuer issuer) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            throw new IllegalStateException("unexpected " + issuer.issue(PIN) + " for " + PIN);
        }
    }

    public record Check() implements WorkflowCode<Card, String> {
        @Override
        public String run(Card card, WorkflowContext wf) {
            throw new AssertionError("unexpected " + card);
        }
    }

    private static void deployExceptOnN3(Services services) {
        if (!services.node().id().equals("n3")) {
            Bank bank = services.workflowRegistry()
                    .activities(Bank.class, new RefusingBank(), name -> ActivityOptions.DEFAULT.withRetries(1));
            services.workflowRegistry().register(Pay.class, WorkflowOptions.named("pay"), () -> new Pay(bank));
            services.workflowRegistry().register(Check.class, WorkflowOptions.named("check"), Check::new);
            services.jobs().register(new Logins(), "call", JobOptions.DEFAULT);
        }
    }

    @Test
    void everyNodeShowsTheValuesAndNoneShowsASensitiveOne() {
        deployment = SensitiveDataTest::deployExceptOnN3;
        workflows = open();
        WorkflowHandle<String> run = workflows.start(Pay.class, "order", new Card("Ann", NUMBER));
        run.signal("spare", new Card("Ann", NUMBER));
        for (String node : List.of("n1", "n3")) {
            assertEquals(CARD, details(node).unreadSignals().getFirst().value());
        }
        run.signal("card", new Card("Ann", NUMBER));
        reach(run, WorkflowState.FAILED);

        assertEquals(
                "{\"card\":" + CARD + ",\"pin\":\"***\"}",
                details("n1").steps().getLast().arguments());
        assertEquals("[" + CARD + ",\"***\"]", details("n3").steps().getLast().arguments());
        for (String node : List.of("n1", "n3")) {
            WorkflowDetails details = details(node);
            assertEquals(CARD, details.input());
            assertEquals(
                    "{\"amount\":19.90,\"card\":" + CARD + "}",
                    details.steps().getFirst().result());
            assertEquals(CARD, details.steps().get(1).result());
            String cause = details.steps().getLast().failures().getFirst().rootCause();
            assertTrue(cause.endsWith("wrong ***"), cause);
            assertNoSecret(details.toString());
        }
        assertNoSecret(run.history() + " " + run.describe());
        assertNoSecretInTheLog();
    }

    @Test
    @SuppressWarnings("serial") // the reference only names the job
    void theParameterOfAJobIsMaskedAlsoWhereALongOrMultiLineValueIsQuoted() throws Exception {
        deployment = SensitiveDataTest::deployExceptOnN3;
        workflows = open();
        for (String token : List.of(PIN, PIN + "x".repeat(2000), PIN + "\n" + NUMBER)) {
            var job = cluster.on("n1").jobs().of(Logins::call).enqueue(null, token, StartOptions.DEFAULT);
            assertEquals(WorkflowState.FAILED, job.await(LIMIT).state());
            for (String node : List.of("n1", "n3")) {
                WorkflowDetails details = cluster.on(node)
                        .workflows()
                        .execution(job.type(), job.key())
                        .details();
                assertEquals("\"***\"", details.input());
                assertNoSecret(details.toString());
            }
        }
        assertNoSecretInTheLog();
    }

    @Test
    void anErrorOfWorkflowCodeIsMasked() {
        deployment = SensitiveDataTest::deployExceptOnN3;
        workflows = open();
        var run = workflows.start(Check.class, "k", new Card("Ann", NUMBER));
        assertTrue(reach(run, WorkflowState.PARKED).failure().contains("number=***"));
        assertNoSecret(run.details().toString());
        assertNoSecretInTheLog();
    }

    @Test
    void theResultsAndArgumentsOfStepsAreMasked() {
        deployment = services -> {
            Issuer issuer = services.workflowRegistry()
                    .activities(Issuer.class, pin -> new Card("Ann", NUMBER), name -> ActivityOptions.DEFAULT);
            services.workflowRegistry().register(Issue.class, WorkflowOptions.named("issue"), () -> new Issue(issuer));
        };
        workflows = open();
        var run = workflows.start(Issue.class, "k", "");

        assertTrue(reach(run, WorkflowState.PARKED).failure().contains("number=***] for ***"));
        assertNoSecretInTheLog();
    }

    private void assertNoSecretInTheLog() {
        for (LogRecord line : logged("")) {
            StringWriter text =
                    new StringWriter().append(line.getMessage()).append(Arrays.toString(line.getParameters()));
            if (line.getThrown() != null) {
                line.getThrown().printStackTrace(new PrintWriter(text));
            }
            assertNoSecret(text.toString());
        }
    }

    private WorkflowDetails details(String node) {
        return cluster.on(node).workflows().execution("pay", "order").details();
    }

    private static void assertNoSecret(String text) {
        assertFalse(text.contains(NUMBER) || text.contains(PIN), text);
    }
}
