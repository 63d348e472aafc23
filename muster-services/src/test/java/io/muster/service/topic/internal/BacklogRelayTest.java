package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.backlog.Backlog;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.internal.backlog.Event;
import io.muster.service.topic.TopicMessage;
import io.muster.spi.CommandHandler;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A restarted replica refuses reads while a switch may drop its writes. Their events must wait as well. */
class BacklogRelayTest {
    private static final Duration WAIT = Timeouts.seconds(30);

    private final AtomicBoolean readable = new AtomicBoolean();
    private final AtomicInteger refusals = new AtomicInteger();

    private static final class Publisher implements CommandHandler {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            context.publish("event " + command[0]);
            return command;
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    private Group refusingReads(Group group) {
        return (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(), new Class<?>[] {Group.class}, (proxy, method, arguments) -> {
                    // A relay reads linearizably only once in a term, so that read does not protect later events.
                    if (method.getName().equals("read") && arguments[0] == Consistency.LOCAL && !readable.get()) {
                        refusals.incrementAndGet();
                        throw new NotReadyException(ClusterStatus.Phase.RUNNING, "the writes may be dropped", null);
                    }
                    return method.invoke(group, arguments);
                });
    }

    private final BacklogHandler source = new BacklogHandler(
            new Publisher(), List.of(new ChangeFeed("events", String.class, MessageType.of(String.class))));

    private Services start() {
        return Services.start(
                MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .port(0)
                        .property("muster.data.dir", "memory:")
                        .handler(MusterNode.DEFAULT_GROUP, source),
                Service.TOPICS);
    }

    @Test
    void eventsArriveAfterTheLogTimeWasSetBack() {
        try (Services services = start()) {
            ((TopicModule) services.topics()).relay(MusterNode.DEFAULT_GROUP, source);
            MessageType<String> type = MessageType.of(String.class);
            // The first two are then replayed.
            for (int index : new int[] {1, 2, 1, 2, 3}) {
                source.backlog()
                        .add(
                                new Backlog.Target("events", type.name(), null),
                                new Event(
                                        new EventPosition(index == 1 ? 9000 : index, index, 0, 0),
                                        type.encode("event " + index)));
                Await.until("an empty outbox", WAIT, () -> source.backlog().bytes() == 0);
            }
            assertEquals(
                    List.of("event 1", "event 2", "event 3"),
                    services.topics().durable("events", String.class).read(0, 10).stream()
                            .map(TopicMessage::value)
                            .toList());
        }
    }

    @Test
    void aReturnedGroupDeliversEventsBelowAPositionThatAnEarlierReleaseHasStored() {
        try (Services services = start()) {
            TopicModule topics = (TopicModule) services.topics();
            MessageType<String> type = MessageType.of(String.class);
            // With so late a log time only the indexes order the events, as they do for jobs.
            EventPosition stored = new EventPosition(Long.MAX_VALUE / 2, 15, 0, 0);
            BacklogHandler retired = new BacklogHandler(new Publisher(), List.of());
            retired.backlog()
                    .add(new Backlog.Target("events", type.name(), null), new Event(stored, type.encode("retired")));
            topics.relay(MusterNode.DEFAULT_GROUP, retired);
            Await.until("an empty outbox", WAIT, () -> retired.backlog().bytes() == 0);

            // The group passes that index before its first delivery.
            Group group = services.node().group(MusterNode.DEFAULT_GROUP);
            for (byte i = 0; i < 20; i++) {
                group.call(new byte[] {i}, WriteOptions.of(WAIT));
            }
            topics.relay(MusterNode.DEFAULT_GROUP, source);
            Await.until("an empty outbox", WAIT, () -> source.backlog().bytes() == 0);
            assertEquals(21, topics.durable("events", String.class).read(0, 100).size());
        }
    }

    @Test
    void noEventLeavesAReplicaThatRefusesReads() {
        try (Services services = start()) {
            Group group = services.node().group(MusterNode.DEFAULT_GROUP);
            group.call(new byte[] {1}, WriteOptions.of(WAIT));
            ((TopicModule) services.topics()).relay(refusingReads(group), source);
            Await.until(
                    "two attempts",
                    WAIT,
                    () -> refusals.get() >= 2 || source.backlog().bytes() == 0);
            assertEquals(1, source.backlog().copy().size());

            // A switch drops the write.
            source.backlog().replace(List.of());
            readable.set(true);
            group.call(new byte[] {2}, WriteOptions.of(WAIT));
            Await.until("an empty outbox", WAIT, () -> source.backlog().bytes() == 0);
            assertEquals(
                    List.of("event 2"),
                    services.topics().durable("events", String.class).read(0, 10).stream()
                            .map(TopicMessage::value)
                            .toList());
        }
    }
}
