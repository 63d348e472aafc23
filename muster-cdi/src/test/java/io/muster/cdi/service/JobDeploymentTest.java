package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.Container;
import io.muster.cdi.Job;
import io.muster.service.queue.Queues;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JobDeploymentTest {
    @ApplicationScoped
    static class Chores {
        @Job
        static void shared() {}

        @Job
        void pair(String one, String other) {}

        @Job
        void twin(String text) {}

        void twin(int number) {}

        @Job(queue = "mial")
        void misspelled() {}

        @Job(keyWindow = "soon")
        void vague() {}

        @Job
        void opaque(Object value) {}

        @Job(onFailure = "nobody")
        void orphan() {}

        @Job(onFailure = "Chores.pong")
        void ping() {}

        @Job(onFailure = "Chores.ping")
        void pong() {}

        @Job(onFailure = "Chores.text")
        void number(int number) {}

        @Job
        void text(String text) {}

        @Activity(queue = "partner")
        void call() {}
    }

    @Test
    void reportsAllMistakesWithTheirMethods() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Chores.class))
                .getMessage();
        for (String expected : List.of(
                "1676 Chores.shared: is a job that is private, protected or static",
                "1676 Chores.twin: is an overloaded job",
                "1677 Chores.pair: has 2 parameters",
                "1677 Chores.misspelled: names the queue 'mial', which is not configured. Set muster.queue.mial.",
                "1677 Chores.opaque: ",
                "1677 Chores.vague: keyWindow: ",
                "1677 Chores.orphan: its onFailure is 'nobody', but no other job has that name",
                "1677 Chores.number: its onFailure job 'Chores.text' takes java.lang.String, and would get int",
                "form a cycle",
                "1672 Chores.call: names the queue 'partner'")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
    }

    @ApplicationScoped
    static class Mailer {
        @Job(queue = "mail")
        void send() {}
    }

    @Test
    void aKeyOfAQueueCountsAlsoIfAVariableHasItsName() {
        Map<String, String> keys = Map.of(
                "muster.shards", "1", "muster.queue.mail.concurrency", "2", "MUSTER_QUEUE_MAIL_CONCURRENCY", "2");
        try (Container container = Container.with(keys, Mailer.class)) {
            assertEquals(
                    2,
                    container
                            .get(Queues.class)
                            .status("mail")
                            .limits()
                            .orElseThrow()
                            .concurrency());
        }
    }
}
