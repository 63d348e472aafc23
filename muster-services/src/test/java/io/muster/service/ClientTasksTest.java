package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.TransientTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClientTasksTest extends ClientFixture {
    private final Services client = on(CLIENT);
    private final List<String> runs = new ArrayList<>();

    private void register(String node) {
        on(node).singletons().register("feed", context -> {
            runs.add("singleton " + node);
            context.sleep(Duration.ofDays(1));
        });
        on(node).schedules().register("report", Schedule.cron("0 0 1 1 *"), run -> runs.add("schedule " + node));
        orders(node).consume("mail", message -> runs.add(message.value() + " " + node));
    }

    private DurableTopic<String> orders(String node) {
        return on(node).topics().durable("orders", String.class);
    }

    @Test
    void aClientRegistersTasksButOnlyMembersRunThem() {
        register(CLIENT);
        orders(CLIENT).publish("order");
        sim.runFor(SECOND.multipliedBy(3));
        assertEquals(List.of(), runs);
        assertEquals(List.of(), client.tasks().list());
        assertCode("MUSTER-0805", () -> client.schedules().trigger("report"));
        assertThrows(IllegalArgumentException.class, () -> client.singletons().register("feed", context -> {}));

        register("n1");
        sim.runFor(SECOND.multipliedBy(3));
        client.schedules().trigger("report");
        sim.runFor(SECOND);
        assertEquals(Set.of("singleton n1", "schedule n1", "order n1"), Set.copyOf(runs));
        assertEquals("n1", client.singletons().holder("feed").orElseThrow().node());
        assertEquals(on("n1").singletons().list(), client.singletons().list());
        assertEquals(on("n1").schedules().list(), client.schedules().list());
        assertTrue(client.schedules().records("report").getLast().triggered());
        assertEquals(on("n1").tasks().list(), client.tasks().list());
        assertEquals(3, client.tasks().list().size());
        assertEquals(List.of(), warnings);
    }

    @Test
    void aClientOperatesTasks() {
        List.of(CLIENT, "n1").forEach(this::register);
        sim.runFor(SECOND.multipliedBy(3));
        client.schedules().pause("report");
        assertTrue(on("n2").schedules().list().getFirst().paused());
        client.schedules().resume("report");

        sim.stop("n1");
        sim.runFor(SECOND.multipliedBy(3));
        assertEquals(3, client.tasks().notRunning().size());
        assertCode("MUSTER-0808", () -> client.schedules().trigger("report"));
        client.schedules().delete("report");
        client.tasks().forget(TaskStatus.Kind.SINGLETON, "feed");
        client.topics().deleteConsumer("orders", "mail");
        assertEquals(List.of(), on("n2").tasks().list());
    }

    @Test
    void aClientPublishesAndReadsADurableTopicAcrossLeaders() {
        assertEquals(0, orders(CLIENT).publish("one"));
        sim.crash(sim.leader("muster-topics"));
        assertEquals(1, orders(CLIENT).publish("two"));
        assertEquals(
                List.of("one", "two"),
                orders(OTHER_CLIENT).read(0, 10).stream()
                        .map(TopicMessage::value)
                        .toList());
        assertEquals(2, orders(CLIENT).status().nextOffset());
        assertEquals(
                List.of(orders(sim.leader("muster-topics")).status()),
                client.topics().list());
        assertCode(
                "MUSTER-0945",
                () -> client.topics().durable("orders", Long.class).read(0, 1));
        assertCode(
                "MUSTER-0945",
                () -> client.topics().durable("orders", Long.class).status());
    }

    @Test
    void aClientPublishesToATransientTopicButCannotSubscribe() {
        TransientTopic<String> news = client.topics().transientTopic("news", String.class);
        on("n2").topics().transientTopic("news", String.class).subscribe(runs::add);
        assertEquals(
                "n2",
                sim.await(news.subscribers(member -> true).atLeast(1))
                        .getFirst()
                        .id());
        news.publish("hello");
        sim.runFor(SECOND);
        assertEquals(List.of("hello"), runs);

        assertCode("MUSTER-0974", () -> news.subscribe(runs::add));
        assertCode("MUSTER-0974", () -> news.receiver(SubscriberOptions.DEFAULT));
        assertCode("MUSTER-0974", () -> news.publisher(SubscriberOptions.DEFAULT));
        assertCode("MUSTER-0974", () -> news.producer(ProducerOptions.DEFAULT, undelivered -> {}));
    }
}
