package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.cdi.ChangeStream;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.Write;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.TransientTopic;
import io.muster.testing.Sim;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TopicBindingTest {
    private static final List<Long> PAID = new CopyOnWriteArrayList<>();
    private static final List<String> NEWS = new CopyOnWriteArrayList<>();

    record Paid(long number, String note) {}

    @Replicated
    @ChangeStream(topic = "payments", events = Paid.class)
    public static class Till {
        private long count;

        @Write(rollback = true)
        public long pay(int noteLength, ApplyContext context) {
            context.publish(new Paid(++count, "x".repeat(Math.abs(noteLength))));
            context.publish("no event of the stream");
            if (noteLength < 0) {
                throw new IllegalArgumentException("planted");
            }
            return count;
        }

        @Write
        public void payTwice(int noteLength, ApplyContext context) {
            context.publish(new Paid(++count, ""));
            context.publish(new Paid(++count, "x".repeat(noteLength)));
        }
    }

    @Dependent
    static class Client {
        @Inject
        @Named("payments")
        DurableTopic<Paid> payments;

        @Inject
        @Named
        TransientTopic<String> news;
    }

    @Dependent
    static class Audit {
        @TopicConsumer(topic = "payments")
        void paid(TopicMessage<Paid> message) {
            PAID.add(message.value().number());
        }

        @TopicConsumer(topic = "news", durable = false)
        void news(String line) {
            NEWS.add(line);
        }
    }

    @Dependent
    @ChangeStream(topic = "other", events = Paid.class)
    static class Wrong {
        @Inject
        DurableTopic<Paid> nameless;

        @Inject
        @Named("things")
        DurableTopic<Object> open;

        @TopicConsumer(topic = "payments")
        void otherType(String text) {}

        @TopicConsumer(topic = "payments")
        void noParameter() {}
    }

    @BeforeEach
    void forget() {
        PAID.clear();
        NEWS.clear();
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    @Test
    void oneNodeConsumesTheChangeStreamAndAllGetTransientMessages() {
        try (Sim sim = Sim.open(1, 3, Till.class, Client.class, Audit.class)) {
            Till till = sim.bean("n1", Till.class);
            till.pay(0, null);
            assertThrows(IllegalArgumentException.class, () -> till.pay(-1, null));
            till.pay(0, null);
            sim.bean("n2", Client.class).news.publish("hello");
            sim.advance(Duration.ofSeconds(2));
            assertEquals(upTo(2), PAID);
            assertEquals(List.of("hello", "hello", "hello"), NEWS);
        }
    }

    @Test
    void eventsThatAFullTopicRefusesSurviveSnapshotsAndCrashesOfAllNodes() {
        try (Sim sim = Sim.open(2, 3, Till.class, Client.class)) {
            sim.bean("n1", Client.class)
                    .payments
                    .retain(new Retention(Duration.ofDays(1), 1024, Retention.Policy.REFUSE));
            for (int i = 0; i < 20; i++) {
                sim.bean("n2", Till.class).pay(0, null);
            }
            List<String> nodes = List.of("n1", "n2", "n3");
            for (String node : nodes) {
                sim.bean(node, ServiceRuntime.class)
                        .services()
                        .node()
                        .administration()
                        .snapshot("default", Duration.ofSeconds(10));
            }
            nodes.forEach(sim::crash);
            nodes.forEach(sim::restart);
            sim.bean("n3", Till.class).pay(0, null);
            DurableTopic<Paid> payments = sim.bean("n1", Client.class).payments;
            assertTrue(payments.status().nextOffset() < 10);
            payments.retain(Retention.DEFAULT);
            sim.advance(Duration.ofSeconds(3));
            assertEquals(
                    upTo(21),
                    payments.read(0, 100).stream()
                            .map(message -> message.value().number())
                            .toList());
        }
    }

    private static List<Integer> noteLengths(Sim sim, String node) {
        sim.advance(Duration.ofSeconds(5));
        DurableTopic<Paid> payments = sim.bean(node, Client.class).payments;
        return LongStream.range(0, payments.status().nextOffset())
                .mapToObj(offset ->
                        payments.read(offset, 1).getFirst().value().note().length())
                .toList();
    }

    @Test
    void anEventThatExceedsOneCommandArrives() {
        try (Sim sim = Sim.open(4, 1, Till.class, Client.class)) {
            sim.bean("n1", Till.class).pay(9 << 20, null);

            assertEquals(List.of(9 << 20), noteLengths(sim, "n1"));
        }
    }

    @Test
    void aWriteWhoseEventCannotBeStoredChangesNothing() {
        try (Sim sim = Sim.open(5, 3, Till.class, Client.class)) {
            Till till = sim.bean("n2", Till.class);
            till.pay(1, null);

            MusterException failure = assertThrows(MusterException.class, () -> till.payTwice(16 << 20, null));

            assertEquals(List.of("MUSTER-0404", Outcome.DEFINITE), List.of(failure.code(), failure.outcome()));
            assertEquals(2, till.pay(2, null));
            assertEquals(List.of(1, 2), noteLengths(sim, "n3"));
        }
    }

    @Test
    void largeEventsArriveAfterARestartWithoutOneMember() {
        try (Sim sim = Sim.open(6, 3, Till.class, Client.class)) {
            sim.bean("n1", Till.class).pay(300_000, null);
            sim.advance(Duration.ofSeconds(1));
            List<String> running = List.of("n1", "n2");
            for (String node : running) {
                sim.bean(node, ServiceRuntime.class)
                        .services()
                        .node()
                        .administration()
                        .snapshot("default", Duration.ofSeconds(10));
            }
            List.of("n1", "n2", "n3").forEach(sim::crash);
            running.forEach(sim::restart);

            sim.bean("n1", Till.class).pay(300_001, null);

            assertEquals(List.of(300_000, 300_001), noteLengths(sim, "n2"));
        }
    }

    @Test
    void writesAreRefusedBeforeTheWaitingEventsOutgrowTheirBound() {
        try (Sim sim = Sim.open(3, 1, Till.class, Client.class)) {
            sim.bean("n1", Client.class)
                    .payments
                    .retain(new Retention(Duration.ofDays(1), 1024, Retention.Policy.REFUSE));
            Till till = sim.bean("n1", Till.class);
            String refusal = assertThrows(OverloadedException.class, () -> {
                        for (int i = 0; i < 200; i++) {
                            till.pay(250_000, null);
                        }
                    })
                    .getMessage();
            assertTrue(refusal.contains("[payments]"), refusal);
        }
    }

    @Test
    void misuseFailsTheDeployment() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Till.class, Wrong.class))
                .getMessage();
        for (String expected : List.of(
                "1635 Wrong: has @ChangeStream",
                "1635 Wrong.nameless: does not say",
                "1635 Wrong.open",
                "1635 Wrong.otherType: has another type for topic 'payments' than Till",
                "1635 Wrong.noParameter: cannot consume")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
    }
}
