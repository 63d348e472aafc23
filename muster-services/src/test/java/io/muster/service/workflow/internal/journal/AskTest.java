package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Outcome;
import io.muster.Sensitive;
import io.muster.ServiceException;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.RequestRefusedException;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Published values and requests. */
@Tag("slow")
class AskTest extends JournalFixture {
    private static final Script APPROVAL = (wf, work) -> {
        wf.publish("stage", "charging");
        work.slow("charge", 1000);
        wf.publish("stage", "waiting");
        while (true) {
            Request<Approve> request = wf.receiveRequest("approve", Approve.class);
            if (request.value().by().equals("ann")) {
                request.answer(work.a("approved"));
                request.refuse("too late, and without effect");
                wf.publish("stage", "done");
                return "";
            }
            request.refuse(request.value().by() + " may not approve");
        }
    };

    @Test
    void anyNodeReadsAndAwaitsAValueWhichNoReplayTakesBack() throws Exception {
        start("order", APPROVAL);
        WorkflowExecution other = cluster.on("n2").workflows().execution("script", "order");
        assertEquals(Optional.of("charging"), other.awaitPublished("stage", String.class, any -> true, LIMIT));
        assertEquals(List.of(), effects);
        assertEquals(Optional.of("waiting"), other.awaitPublished("stage", String.class, "waiting"::equals, LIMIT));
        assertEquals(Optional.empty(), other.published("absent", String.class));
        assertEquals(
                "MUSTER-0884",
                assertThrows(ServiceException.class, () -> other.published("stage", Approve.class))
                        .code());

        WorkflowHandle<String> run = restartAll("order");
        assertThrows(
                RequestRefusedException.class,
                () -> run.request("approve", new Approve("bob"), String.class, null, LIMIT));
        assertEquals(Optional.of("waiting"), run.published("stage", String.class));
        run.request("approve", new Approve("ann"), String.class, null, LIMIT);
        assertEquals(Optional.empty(), run.awaitPublished("stage", String.class, "never"::equals, LIMIT));
        assertEquals(Optional.of("done"), run.published("stage", String.class));
    }

    @Test
    void aRequestIsAnsweredOnceAndARepetitionGetsThatAnswerAfterTheEnd() throws Exception {
        WorkflowHandle<String> run = start("order", APPROVAL);
        Approve ann = new Approve("ann");
        assertEquals(
                "bob may not approve",
                assertThrows(
                                RequestRefusedException.class,
                                () -> run.request("approve", new Approve("bob"), String.class, "k1", LIMIT))
                        .getMessage());
        assertEquals(
                "MUSTER-0901",
                assertThrows(ServiceException.class, () -> run.request("approve", ann, String.class, "k1", LIMIT))
                        .code());
        assertTrue(
                assertThrows(RequestRefusedException.class, () -> run.request("approve", 5, String.class, null, LIMIT))
                        .getMessage()
                        .contains("expects Approve"));
        assertEquals("approved", run.request("approve", ann, String.class, "k2", LIMIT));
        run.join(LIMIT);
        assertEquals("approved", restartAll("order").request("approve", ann, String.class, "k2", LIMIT));
        assertEquals(List.of("charge", "approved"), effects);
    }

    @Test
    void anAnswerOfAnotherTypeMeansThatTheRequestWasApplied() throws Exception {
        WorkflowHandle<String> run = start("order", APPROVAL);

        ServiceException failure = assertThrows(
                ServiceException.class, () -> run.request("approve", new Approve("ann"), Long.class, null, LIMIT));

        assertEquals(Outcome.APPLIED, failure.outcome());
        run.join(LIMIT);
        assertEquals(List.of("charge", "approved"), effects);
    }

    @Test
    void aRequestOutlastsItsTimeoutAndOneThatIsNeverReadFailsAtTheEnd() throws Exception {
        WorkflowHandle<String> run = start("order", APPROVAL);
        assertThrows(TimeoutException.class, () -> run.request("other", "x", String.class, "k0", Duration.ZERO));
        assertThrows(
                TimeoutException.class,
                () -> run.request("approve", new Approve("ann"), String.class, "k1", Duration.ZERO));
        assertTrue(run.details().unreadSignals().getFirst().request());
        assertEquals(
                "MUSTER-0904",
                assertThrows(ServiceException.class, () -> run.request("other", "x", String.class, "k0", LIMIT))
                        .code());
        assertEquals(List.of("charge", "approved"), effects);
        assertEquals(
                "MUSTER-0882",
                assertThrows(ServiceException.class, () -> run.request("other", "x", String.class, "k9", LIMIT))
                        .code());
    }

    @Test
    void valuesAndAnswersOutliveAContinuation() throws Exception {
        scripts.put("second", (wf, work) -> wf.receive("end", String.class));
        WorkflowHandle<String> run = start("order", (wf, work) -> {
            wf.receiveRequest("count", Integer.class).answer(1);
            wf.publish("total", 1);
            return wf.continueAsNew("second");
        });
        assertEquals(1, run.request("count", 0, Integer.class, "k", LIMIT));
        pass(SECOND);
        assertEquals(1, run.request("count", 0, Integer.class, "k", LIMIT));
        assertEquals(Optional.of(1), run.published("total", Integer.class));
    }

    @Test
    void theLoggerWritesEachLineOnceThroughReplays() throws Exception {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(Scripted.class.getName());
        log.setFilter(line -> !lines.add(line.getMessage()));
        try {
            WorkflowHandle<String> run = start("order", (wf, work) -> {
                wf.logger().log(System.Logger.Level.INFO, "begun");
                Task<Void> early = wf.timer(Duration.ofSeconds(3));
                Task<Void> late = wf.timer(Duration.ofSeconds(6));
                wf.logger().log(System.Logger.Level.INFO, "scheduled");
                early.join();
                wf.logger().log(System.Logger.Level.INFO, "early");
                late.join();
                wf.logger().log(System.Logger.Level.INFO, "late");
                wf.sleep(Duration.ofSeconds(3));
                return "replaying " + wf.replaying();
            });
            assertEquals("replaying false", run.join(LIMIT));
            assertEquals(List.of("begun", "scheduled", "early", "late"), lines);
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void aValueIsPublishedWhileTheCodeMakesOnlyShortActivities() {
        WorkflowHandle<String> run = start("import", (wf, work) -> {
            wf.publish("stage", "importing");
            for (int i = 0; i < 100; i++) {
                work.slow("row", 30);
            }
            return "";
        });
        pass(SECOND);
        assertEquals(Optional.of("importing"), run.published("stage", String.class));
    }

    @Test
    void aPublishedValueThatFitsNoCommandDoesNotKeepAnExecutionFromParking() {
        properties.put("muster.limits.command-size", "4KiB");
        WorkflowHandle<String> run = start("order", (wf, work) -> {
            wf.publish("report", "x".repeat(10_000));
            throw new IllegalStateException("a defect");
        });
        reach(run, WorkflowState.PARKED);
    }

    record Login(@Sensitive String pin) {}

    @Test
    void aFailureThatQuotesASensitiveFieldOfASignalIsMasked() throws Exception {
        WorkflowHandle<String> run = start("order", (wf, work) -> {
            throw new WorkflowFailure("wrong " + wf.receive("login", Login.class));
        });
        run.signal("login", new Login("98765432"));
        assertEquals("wrong Login[pin=***]", run.await(LIMIT).failure());
    }
}
