package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On real threads the leader's replica can be locked for longer than a read waits. */
@Tag("deep")
class BusyLeaderTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final Executor THREADS = Thread::startVirtualThread;

    interface Oracle {
        int ask();
    }

    record Question(Oracle oracle) implements WorkflowCode<String, Integer> {
        @Override
        public Integer run(String input, WorkflowContext wf) {
            return oracle.ask();
        }
    }

    @Test
    void anActivityDoesNotRunBesideItself(@TempDir Path directory) throws Exception {
        CompletableFuture<Boolean> asked = new CompletableFuture<>();
        CompletableFuture<Boolean> askedAgain = new CompletableFuture<>();
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> locked = new CompletableFuture<>();
        CompletableFuture<Boolean> unlock = new CompletableFuture<>();
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.shards", "1")
                .property("muster.write.timeout", "30s")
                .property("muster.read.timeout", "200ms");
        try (Services services = Services.start(node, Service.WORKFLOWS)) {
            Oracle code = () -> {
                if (!asked.complete(true)) {
                    askedAgain.complete(true);
                }
                return answer.join();
            };
            Oracle oracle = services.workflowRegistry().activities(Oracle.class, code, name -> ActivityOptions.DEFAULT);
            services.workflowRegistry()
                    .register(Question.class, WorkflowOptions.named("question"), () -> new Question(oracle));
            var run = services.workflows().start(Question.class, "k", "");
            asked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            // The applier of the resumption waits for this reader, and the workflow's thread waits for the applier.
            Group shard = services.node().group("muster-shard-0");
            THREADS.execute(() -> shard.read(Consistency.LOCAL, TIMEOUT, () -> locked.complete(true) && unlock.join()));
            try {
                locked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                CompletableFuture<Void> write = CompletableFuture.runAsync(run::resume, THREADS);
                assertThrows(TimeoutException.class, () -> write.get(2, TimeUnit.SECONDS));
                unlock.complete(true);
                assertThrows(TimeoutException.class, () -> askedAgain.get(2, TimeUnit.SECONDS));
            } finally {
                unlock.complete(true);
                answer.complete(42);
            }
            assertEquals(42, run.join(TIMEOUT));
        }
    }
}
