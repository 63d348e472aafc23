package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.testing.BackupCheck;
import io.muster.testing.BackupReport;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the discovered beans of this build against a backup, which a team would download from production. */
@Tag("slow")
class DeploymentCheckTest {
    @TempDir
    Path directory;

    /** The job of an earlier build. */
    public static class Mailer {
        public void send(TenantJobs.Mail mail) {
            throw new AssertionError("the mail to " + mail.to() + " is not due");
        }
    }

    private Path backup() {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory.resolve("data"))
                .property("muster.shards", "2");
        try (Services services = Services.start(node, Service.WORKFLOWS)) {
            services.jobs().register(new Mailer(), "send", JobOptions.DEFAULT.withName("mail"));
            services.jobs()
                    .of(Mailer::send)
                    .enqueue(
                            "reminder",
                            new TenantJobs.Mail("acme", "ada"),
                            StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));
            return services.node().administration().backup(directory.resolve("backups"), 1, Timeouts.minutes(1));
        }
    }

    @Test
    void thisBuildTakesOverTheBackupWithoutAFinding() {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        Handler handler = new StreamHandler(log, new SimpleFormatter());
        Logger logger = Logger.getLogger("io.muster");
        logger.addHandler(handler);
        BackupReport report;
        try {
            report = BackupCheck.of(backup()).run();
        } finally {
            logger.removeHandler(handler);
            handler.close();
        }

        report.assertPassed();
        assertEquals(1, report.executions());
        assertEquals(
                List.of(),
                log.toString(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.contains("MUSTER-1"))
                        .toList());
    }
}
