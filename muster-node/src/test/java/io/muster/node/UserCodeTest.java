package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.Outcome;
import io.muster.Preset;
import io.muster.ReentrantCallException;
import io.muster.StateMachine;
import io.muster.node.fixture.Await;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands and queries that call back into the node or leave an interrupt behind. */
@Tag("slow")
class UserCodeTest {
    private static final Duration TIMEOUT = Timeouts.seconds(20);

    private final Counter counter = new Counter();
    private MusterNode node;
    private Group group;

    /** Adds numbers; the command 0 runs the test's action. */
    static final class Counter implements StateMachine<Long, Long> {
        transient volatile Runnable action = () -> {};
        long sum;

        @Override
        public Long apply(Long command, ApplyContext context) {
            if (command == 0) {
                action.run();
            }
            sum += command;
            return sum;
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) {
        node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB")
                .group("default", counter)
                .start();
        group = node.group("default");
        group.write(1L, TIMEOUT);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private List<Runnable> blockingCalls() {
        return List.of(
                () -> group.write(100L, TIMEOUT),
                () -> group.writeAsync(100L, TIMEOUT).thenApply(String::valueOf).join(),
                () -> group.whenApplied(1000, TIMEOUT).join(),
                () -> group.read(Consistency.LINEARIZABLE, TIMEOUT, () -> 0),
                () -> node.awaitLeader(TIMEOUT),
                () -> node.administration().stepDown("default", TIMEOUT));
    }

    @Test
    void aBlockingCallFromACommandOrAQueryFailsAndIsNotSent() {
        for (Runnable call : blockingCalls()) {
            AtomicReference<Outcome> seen = new AtomicReference<>();
            counter.action = () -> seen.set(rejection(call));
            group.write(0L, TIMEOUT);
            assertEquals(Outcome.DEFINITE, seen.get());
            assertEquals(Outcome.DEFINITE, group.read(Consistency.LINEARIZABLE, TIMEOUT, () -> rejection(call)));
        }
        assertEquals(2L, group.<Long>write(1L, TIMEOUT));
    }

    private static Outcome rejection(Runnable call) {
        return assertThrows(ReentrantCallException.class, () -> {
                    try {
                        call.run();
                    } catch (CompletionException e) {
                        throw e.getCause();
                    }
                })
                .outcome();
    }

    @Test
    void queryMayMakeLocalReadsAndAsyncWrites() {
        CompletableFuture<Long> later = group.read(
                Consistency.LINEARIZABLE,
                TIMEOUT,
                () -> group.writeAsync(group.read(Consistency.LOCAL, TIMEOUT, () -> counter.sum), TIMEOUT));
        assertEquals(2L, later.join());
    }

    @Test
    void threadThatRunsCommandsClearsInterruptsBetweenCommandsAndWhileIdle() {
        List<Boolean> inherited = new CopyOnWriteArrayList<>();
        AtomicReference<Thread> applier = new AtomicReference<>();
        counter.action = () -> {
            applier.set(Thread.currentThread());
            inherited.add(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
        };
        for (int i = 0; i < 50; i++) {
            var _ = group.writeAsync(0L, TIMEOUT);
        }
        group.write(0L, TIMEOUT);
        assertFalse(inherited.contains(true));
        applier.get().interrupt();
        Await.until(
                "the applier parks",
                () -> !applier.get().isInterrupted() && applier.get().getState() == Thread.State.TIMED_WAITING);
    }
}
