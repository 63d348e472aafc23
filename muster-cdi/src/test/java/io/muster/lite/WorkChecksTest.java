package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;

import io.muster.cdi.Job;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.topic.Topics;
import io.muster.service.topic.TransientTopic;
import io.muster.service.workflow.StartOptions;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the deployment says of the calls of services in a write. */
@Tag("slow")
class WorkChecksTest {
    @ApplicationScoped
    public static class Mailer {
        @Inject
        Club club;

        @Job
        public void send(String address) throws IOException {
            Files.writeString(Path.of("mail"), address + System.nanoTime());
            club.quietMark(address);
        }
    }

    @Replicated
    public static class Club {
        private final List<String> members = new ArrayList<>();
        private transient JobType<String> mail;

        @Inject
        Jobs jobs;

        @Inject
        @Named("hints")
        TransientTopic<String> hints;

        @Inject
        Topics topics;

        @PostConstruct
        void prepare() {
            mail = jobs.of(Mailer::send);
        }

        @Write
        public void warningHint() {
            hints.publish("changed");
        }

        @Write
        public void quietMark(String address) {
            members.remove(address);
        }

        @Write
        public String quietJoin(String address) {
            members.add(mail.enqueue(address, address, StartOptions.DEFAULT.withDelay(Duration.ofDays(1)))
                    .runId());
            members.forEach(topics.durable("members", String.class)::publish);
            return jobs.enqueue(Mailer::send, address).key();
        }

        @Write
        public void errorWaits(String address) throws Exception {
            jobs.enqueue(Mailer::send, address).join(Duration.ofSeconds(1));
        }

        @Write
        public void errorCancels(String key) {
            mail.cancel(key);
        }

        @Write
        public void errorRandomKey(String address) {
            mail.enqueue(UUID.randomUUID().toString(), address, StartOptions.DEFAULT);
        }

        @Write
        public long errorUsesOffset(String address) {
            return topics.durable("members", String.class).publish(address);
        }

        @Migrate(1)
        public void errorInMigration() {
            members.forEach(member -> jobs.enqueue(Mailer::send, member));
        }
    }

    @Test
    void aWriteMayStartWorkAndCannotWaitForIt() throws IOException {
        List<String> found = assertNamesHold(Club.class, Mailer.class);
        assertEntry(found, "MUSTER-1140 Club.errorWaits", "jobs.enqueue(Bean::method, argument)", ".join(");
        assertEntry(found, "MUSTER-1121 Club.errorRandomKey", "the work that it starts", "randomUUID");
    }
}
