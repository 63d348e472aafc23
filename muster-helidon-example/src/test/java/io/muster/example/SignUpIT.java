package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each sign-up has one job, through a kill of all three processes and a rollout. */
@Tag("deep")
class SignUpIT {
    private static final int MEMBERS = 10_000;
    private static final int CALLERS = 16;
    private static final Duration TIMEOUT = Timeouts.minutes(5);

    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();

    /** Keeps sign-ups for each later fault, however fast the machine is. */
    private final Semaphore allowed = new Semaphore(0);

    @TempDir
    Path directory;

    @Test
    void eachSignUpHasOneJob() throws Exception {
        Path options = Files.writeString(directory.resolve("options"), "-Dmuster.release=first");
        try (TestSink sink = new TestSink();
                ProcessCluster cluster = ProcessCluster.startWithoutProxies(
                        3, directory, ExampleNodes.command(sink.option(), "-Dmuster.shards=4", "@" + options));
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                cluster.awaitReady();
                List<Future<Boolean>> done = Stream.generate(() -> callers.submit(() -> signUp(cluster)))
                        .limit(CALLERS)
                        .toList();
                resumeLoad();
                cluster.nodes().forEach(NodeProcess::kill);
                cluster.nodes().forEach(NodeProcess::start);
                cluster.awaitReady();
                Files.writeString(options, "-Dmuster.release=second");
                for (NodeProcess node : cluster.nodes()) {
                    resumeLoad();
                    assertTrue(node.stop(TIMEOUT));
                    node.start();
                    cluster.awaitReady();
                }
                allowed.release(MEMBERS);
                for (Future<Boolean> caller : done) {
                    assertTrue(caller.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                }
                Await.until("all mails", TIMEOUT, () -> distinct(sink, TestSink.Arrival::kind) == MEMBERS);

                assertEquals(MEMBERS, distinct(sink, TestSink.Arrival::key), "the jobs");
                assertEquals(
                        "" + MEMBERS, cluster.leader().http().get("/members").field("count"));
                System.out.println("sign-ups: " + MEMBERS + " jobs made "
                        + sink.of("welcome").size() + " attempts");
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                next.set(MEMBERS);
                callers.shutdownNow();
            }
        }
    }

    private void resumeLoad() {
        int wanted = next.get() + MEMBERS / 10;
        allowed.release(MEMBERS / 4);
        Await.until("more sign-ups", TIMEOUT, () -> next.get() >= wanted);
    }

    private boolean signUp(ProcessCluster cluster) throws InterruptedException {
        while (allowed.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            int member = next.getAndIncrement();
            if (member >= MEMBERS) {
                return true;
            }
            Await.until(
                    "a sign-up",
                    TIMEOUT,
                    () -> cluster.nodes()
                            .get(calls.incrementAndGet() % 3)
                            .http()
                            .put("/members/m" + member, "")
                            .ok());
        }
        return false;
    }

    private static long distinct(TestSink sink, Function<TestSink.Arrival, String> field) {
        return sink.of("welcome").stream().map(field).distinct().count();
    }
}
