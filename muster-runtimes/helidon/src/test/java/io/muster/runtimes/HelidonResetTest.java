package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.helidon.microprofile.testing.AddBean;
import io.helidon.microprofile.testing.AddConfig;
import io.helidon.microprofile.testing.junit5.HelidonTest;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.testing.TestNode;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/** Each test has the first state of beans and services, under Helidon's own test runner. */
@Tag("deep")
@HelidonTest
@AddConfig(key = "server.host", value = "127.0.0.1")
@AddConfig(key = "muster.queue.deliveries.concurrency", value = "1")
@AddBean(HelidonResetTest.Guests.class)
@AddBean(HelidonResetTest.Greeter.class)
class HelidonResetTest {
    @Inject
    Guests guests;

    @Inject
    Jobs jobs;

    @ApplicationScoped
    public static class Guests {
        private int greeted;

        @Inject
        Jobs jobs;

        @Replicated
        public void invite(String name) {
            jobs.of(Greeter::greet).enqueue(name, name, StartOptions.DEFAULT);
        }

        @Replicated
        public void countGreeting() {
            greeted++;
        }

        public int greeted() {
            return greeted;
        }
    }

    @ApplicationScoped
    public static class Greeter {
        @Inject
        Guests guests;

        @Job
        public void greet(String name) {
            guests.countGreeting();
        }
    }

    @BeforeEach
    void reset() {
        long start = System.nanoTime();
        TestNode.reset();
        System.out.println("the reset took " + (System.nanoTime() - start) / 1_000_000 + " ms");
    }

    @RepeatedTest(5)
    void theSameKeyRunsItsJobInEachTest() throws Exception {
        assertEquals(0, guests.greeted());

        guests.invite("ann");
        jobs.of(Greeter::greet).handle("ann").join(Timeouts.seconds(30));

        assertEquals(1, guests.greeted());
    }
}
