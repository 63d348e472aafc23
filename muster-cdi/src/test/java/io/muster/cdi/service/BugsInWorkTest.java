package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Job;
import io.muster.cdi.Workflow;
import io.muster.service.entity.Entities;
import io.muster.service.entity.Rpc;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.Workflows;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.IllegalFormatException;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The caller of an entity, a job or a workflow's step can find an ordinary bug in it. */
@MusterTest(
        beans = {
            BugsInWorkTest.DiaryEntity.class,
            BugsInWorkTest.Desk.class,
            BugsInWorkTest.Steps.class,
            BugsInWorkTest.Report.class
        },
        config = "muster.shards=1")
@Tag("slow")
class BugsInWorkTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    interface Diary {
        @Rpc
        int year(String date);

        @Rpc(persisted = true)
        void load(String file) throws IOException;
    }

    @ClusterEntity
    static class DiaryEntity implements Diary {
        @Override
        public int year(String date) {
            return LocalDate.parse(date + "!").getYear();
        }

        @Override
        public void load(String file) throws IOException {
            throw new FileNotFoundException(file);
        }
    }

    @ApplicationScoped
    static class Desk {
        @Inject
        Entities<Diary> diaries;

        Diary diary() {
            return diaries.get("d");
        }
    }

    @ApplicationScoped
    static class Steps {
        @Job(retries = 0)
        int parse(String date) {
            return LocalDate.parse(date).getYear();
        }

        @Activity(retries = 0)
        @SuppressWarnings("FormatString") // the bug under test
        String format(String value) {
            return String.format(Locale.ROOT, "%d", (Object) value);
        }
    }

    @Workflow
    static class Report implements WorkflowCode<String, String> {
        @Inject
        Steps steps;

        @Override
        public String run(String input, WorkflowContext wf) {
            try {
                return steps.format(input);
            } catch (IllegalFormatException e) {
                return printed(e);
            }
        }
    }

    private static String printed(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    @Test
    void anEntityThrowsWhatItsMethodHasThrown(Sim sim) {
        DateTimeParseException plain = assertThrows(DateTimeParseException.class, () -> new DiaryEntity().year("x"));
        for (String node : sim.nodes()) {
            Diary diary = sim.bean(node, Desk.class).diary();
            DateTimeParseException thrown = assertThrows(DateTimeParseException.class, () -> diary.year("x"));
            assertEquals(plain.getMessage(), thrown.getMessage());
            assertEquals(
                    Stream.of(plain.getStackTrace())
                            .filter(frame -> frame.getMethodName().equals("year"))
                            .map(StackTraceElement::getLineNumber)
                            .findFirst(),
                    Stream.of(thrown.getStackTrace())
                            .filter(frame -> frame.getMethodName().equals("year"))
                            .map(StackTraceElement::getLineNumber)
                            .findFirst());
            assertEquals(
                    "a",
                    assertThrows(FileNotFoundException.class, () -> diary.load("a"))
                            .getMessage());
        }
    }

    @Test
    void aFailedJobNamesTheLineOfItsBug(Sim sim) {
        var job = sim.bean("n1", Jobs.class).of(Steps::parse).enqueue("k", "x", StartOptions.DEFAULT);
        String text = printed(assertThrows(WorkflowFailedException.class, () -> job.join(WAIT)));
        assertTrue(text.contains("DateTimeParseException: Text 'x'") && text.contains("Steps.parse(Bugs"), text);
    }

    @Test
    void aWorkflowCatchesTheExceptionOfItsStep(Sim sim) throws Exception {
        String text =
                sim.bean("n1", Workflows.class).start(Report.class, "k", "x").join(WAIT);
        assertTrue(text.contains("d != java.lang.String") && text.contains("Steps.format(Bugs"), text);
    }
}
