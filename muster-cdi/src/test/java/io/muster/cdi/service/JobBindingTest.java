package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.muster.cdi.Job;
import io.muster.cdi.Workflow;
import io.muster.service.job.Jobs;
import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredSchedules;
import io.muster.service.queue.Queues;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@MusterTest(
        beans = {JobBindingTest.Mailer.class, JobBindingTest.Outgoing.class, JobBindingTest.Echo.class},
        config = {"muster.shards=2", "muster.queue.mail.concurrency=1"})
@Tag("slow")
class JobBindingTest {
    record Mail(String to) {}

    @RequestScoped
    static class Outgoing {
        private int count;

        int next() {
            return ++count;
        }
    }

    @ApplicationScoped
    static class Mailer {
        private final List<String> sent = new CopyOnWriteArrayList<>();

        @Inject
        Outgoing outgoing;

        @Inject
        ActivityContext attempt;

        @Job(queue = "mail", retries = 1)
        void send(Mail mail) throws IOException {
            if (attempt.attempt() == 1) {
                throw new IOException("the server is busy");
            }
            sent.add(mail.to() + outgoing.next());
        }

        @Job(name = "count", retention = "1m", keyWindow = "1h")
        long count(long number) {
            sent.add("number " + number);
            return number;
        }

        @Job(onFailure = "bounced")
        void bounce(Mail mail) throws IOException {
            throw new IOException("no such user");
        }

        @Job(name = "bounced")
        void bounced(Mail mail) {
            sent.add(mail.to() + ": " + attempt.cause().orElseThrow());
        }

        List<String> sent() {
            return sent;
        }
    }

    @Workflow(retention = "1m", keyWindow = "1h")
    static class Echo implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return input;
        }
    }

    /** Starts a job and a workflow under one key, lets time pass, and returns whether each was created. */
    private static List<Boolean> created(Sim sim) {
        List<Boolean> created = List.of(
                sim.bean("n1", Jobs.class)
                        .of(Mailer::count)
                        .enqueue("k", 1L, StartOptions.DEFAULT)
                        .created(),
                sim.bean("n1", Workflows.class).start(Echo.class, "k", "").created());
        sim.advance(Duration.ofSeconds(1));
        sim.jump(Duration.ofMinutes(40));
        sim.advance(Duration.ofSeconds(5));
        return created;
    }

    @Test
    void aKeyIsTakenForItsWindow(Sim sim) {
        assertEquals(List.of(true, true), created(sim));
        assertEquals(List.of(false, false), created(sim));
        assertEquals(List.of(true, true), created(sim));
    }

    private static List<String> sent(Sim sim) {
        return sim.nodes().stream()
                .flatMap(node -> sim.bean(node, Mailer.class).sent().stream())
                .sorted()
                .toList();
    }

    @Test
    void aFailureEnqueuesTheJobThatItNames(Sim sim) {
        sim.bean("n1", Jobs.class).enqueue(Mailer::bounce, new Mail("ann"));
        sim.advance(Duration.ofSeconds(5));
        assertLinesMatch(List.of("ann: .*no such user"), sent(sim));
    }

    @Test
    void jobsRunInARequestContextAndAStoredScheduleOutlastsARestart(Sim sim) {
        Jobs jobs = sim.bean("n1", Jobs.class);
        jobs.of(Mailer::send).enqueueAll(List.of(new Mail("ann"), new Mail("bob")));
        StoredSchedule hourly = StoredSchedule.every(Duration.ofHours(1));
        sim.bean("n1", StoredSchedules.class).put("hourly", hourly, jobs.of(Mailer::count), 7L, StartOptions.DEFAULT);
        sim.advance(Duration.ofSeconds(5));
        assertEquals(List.of("ann1", "bob1"), sent(sim));
        assertEquals(
                1,
                sim.bean("n2", Queues.class)
                        .status("mail")
                        .limits()
                        .orElseThrow()
                        .concurrency());
        sim.restartAll();
        sim.jump(Duration.ofHours(1));
        sim.advance(Duration.ofSeconds(20));
        assertEquals(List.of("ann1", "bob1", "number 7"), sent(sim));
    }
}
