package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandTimeoutException;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.Sim;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs whose method is a write of a replicated bean. */
@Tag("slow")
class WriteJobTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final List<String> FAILED = new CopyOnWriteArrayList<>();

    /** Runs on the job's thread once its write has been applied. */
    private static volatile Runnable afterWrite;

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    @interface Watched {}

    @Interceptor
    @Watched
    @Priority(Interceptor.Priority.APPLICATION)
    static class Watcher {
        @AroundInvoke
        Object around(InvocationContext call) throws Exception {
            Object result = call.proceed();
            afterWrite.run();
            return result;
        }
    }

    @ApplicationScoped
    static class Till {
        private final List<String> sales = new ArrayList<>();

        @Job(onFailure = "Support.tell")
        @Replicated
        @Watched
        public void sell(String item) {
            sales.add(item);
            if (item.equals("broken")) {
                throw new IllegalArgumentException("not for sale");
            }
        }

        public List<String> sales() {
            return sales;
        }
    }

    @ApplicationScoped
    static class Support {
        @Job
        void tell(String item) {
            FAILED.add(item);
        }
    }

    @BeforeEach
    void reset() {
        FAILED.clear();
        afterWrite = () -> {};
    }

    private static Sim open(long seed) {
        return Sim.open(seed, 3, Till.class, Support.class, Watcher.class);
    }

    private static JobType<String> job(Sim sim, String node) {
        return sim.bean(node, Jobs.class).of(Till::sell);
    }

    private static List<String> sales(Sim sim) {
        return sim.bean("n1", Till.class).sales().stream().sorted().toList();
    }

    /** Enqueues a job, and crashes all nodes between its write and its completion. */
    private static void crashAfterTheWrite(Sim sim) {

        CompletableFuture<Boolean> written = new CompletableFuture<>();
        afterWrite = () -> {
            written.complete(true);
            throw new CommandTimeoutException("the answer is lost", null);
        };
        job(sim, "n1").enqueue("key", "seat", StartOptions.DEFAULT);
        assertTrue(sim.await(written));
        sim.nodes().forEach(sim::crash);
        afterWrite = () -> {};
    }

    @Test
    void aCrashBeforeTheCompletionDoesNotRepeatTheWrite() {
        try (Sim sim = open(1)) {
            crashAfterTheWrite(sim);

            sim.nodes().forEach(sim::restart);
            sim.advance(WAIT);

            assertEquals(
                    WorkflowState.COMPLETED,
                    job(sim, "n2").handle("key").describe().state());
            assertEquals(List.of("seat"), sales(sim));
        }
    }

    @Test
    void aJobInDoubtIsParkedAfterALongOutageAndARestartAppliesIt() {
        try (Sim sim = open(1)) {
            crashAfterTheWrite(sim);
            sim.jump(Duration.ofHours(25));

            sim.nodes().forEach(sim::restart);
            sim.advance(WAIT);

            WorkflowHandle<Void> parked = job(sim, "n2").handle("key");
            assertTrue(parked.describe().failure().contains("MUSTER-0929"), parked.describe()::toString);
            assertEquals(List.of("seat"), sales(sim));

            parked.terminate("looked at");
            parked.restart();
            sim.advance(WAIT);

            assertEquals(List.of("seat", "seat"), sales(sim));
            assertEquals(List.of(), FAILED);
        }
    }

    @Test
    void aJobThatHasNotBegunIsAppliedAfterALongOutage() {
        try (Sim sim = open(1)) {
            job(sim, "n1").enqueue("key", "seat", StartOptions.DEFAULT.withDelay(Duration.ofMinutes(1)));
            sim.nodes().forEach(sim::crash);
            sim.jump(Duration.ofHours(25));

            sim.nodes().forEach(sim::restart);
            sim.advance(Duration.ofMinutes(2));

            assertEquals(List.of("seat"), sales(sim));
        }
    }

    @Test
    void theExceptionOfTheWriteFailsTheJobAlsoAtARetry() {
        try (Sim sim = open(1)) {
            WorkflowHandle<Void> broken = job(sim, "n1").enqueue("key", "broken", StartOptions.DEFAULT);
            sim.advance(WAIT);
            assertEquals(List.of("broken"), FAILED);

            broken.retry();
            sim.advance(WAIT);

            assertTrue(broken.describe().failure().contains("not for sale"), broken.describe()::toString);
            assertEquals(List.of("broken"), sales(sim));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachJobIsAppliedOnceDespiteCrashesAndLostAnswers(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        afterWrite = () -> {
            if (random.nextInt(3) == 0) {
                throw new CommandTimeoutException("the answer is lost", null);
            }
        };
        List<String> items = new ArrayList<>();
        try (Sim sim = open(seed)) {
            for (int round = 0; round < 4; round++) {
                String victim = sim.nodes().get(random.nextInt(3));
                for (int i = 0; i < 10; i++) {
                    items.add("item " + (100 + items.size()));
                    job(sim, victim).enqueue(items.getLast());
                }
                if (random.nextBoolean()) {
                    sim.crash(victim);
                    sim.restart(victim);
                } else {
                    sim.isolate(victim);
                }
                sim.advance(Duration.ofSeconds(random.nextInt(1, 15)));
                sim.heal();
                sim.advance(WAIT);
            }

            assertEquals(items, sales(sim));
            assertEquals(List.of(), FAILED);
        }
    }
}
