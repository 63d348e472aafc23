package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.TopicConsumer;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.job.Jobs;
import io.muster.service.topic.Topics;
import io.muster.service.workflow.StartOptions;
import io.muster.testing.TestNode;
import io.muster.testing.scale.Timeouts;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.test.InjectMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.mockito.InjectSpy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/** Each test has the first state, and the services call its mocks and spies, under Quarkus's own test runner. */
@Tag("deep")
@QuarkusTest
class ResetAndMocksTest {
    private static final Duration LIMIT = Timeouts.seconds(30);

    @InjectMock
    Mailer mailer;

    @InjectSpy
    Greeter greeter;

    @Inject
    Guests guests;

    @Inject
    Jobs jobs;

    @Inject
    Topics topics;

    @Inject
    @Named("seats")
    ReplicatedCounter seats;

    @ApplicationScoped
    public static class Guests {
        private final List<String> names = new ArrayList<>();

        @Replicated
        public void add(String name) {
            names.add(name);
        }

        public List<String> names() {
            return names;
        }
    }

    @ApplicationScoped
    public static class Hall {
        @Inject
        @Named("seats")
        ReplicatedCounter seats;

        void open(@Observes StartupEvent event) {
            seats.compareAndSet(0, 10);
        }
    }

    @ApplicationScoped
    public static class Mailer {
        @Job(name = "invitation")
        public void send(String to) {
            throw new AssertionError("the real mailer was called");
        }

        @TopicConsumer(topic = "arrivals")
        void forward(String name) {
            throw new AssertionError("the real mailer was called");
        }

        @ClusterScheduled(every = "1s")
        void remind() {}
    }

    @ApplicationScoped
    public static class Greeter {
        @Inject
        Guests guests;

        @Job
        public void greet(String name) {
            guests.add(name);
        }
    }

    @BeforeEach
    void reset() {
        long start = System.nanoTime();
        TestNode.reset();
        System.out.println("the reset took " + (System.nanoTime() - start) / 1_000_000 + " ms");
    }

    @RepeatedTest(5)
    void aSpyRunsItsJobOnTheFirstState() throws Exception {
        jobs.of(Greeter::greet).enqueue("key", "ann", StartOptions.DEFAULT).join(LIMIT);

        verify(greeter).greet("ann");
        assertEquals(List.of("ann"), guests.names());
        assertEquals(9, seats.add(-1));
    }

    @RepeatedTest(2)
    void aMockGetsTheJobsMessagesAndRuns() throws Exception {
        jobs.enqueue(Mailer::send, "ann").join(LIMIT);
        topics.durable("arrivals", String.class).publish("ann");

        verify(mailer).send("ann");
        verify(mailer, timeout(LIMIT.toMillis())).forward("ann");
        verify(mailer, timeout(LIMIT.toMillis()).atLeastOnce()).remind();
    }
}
