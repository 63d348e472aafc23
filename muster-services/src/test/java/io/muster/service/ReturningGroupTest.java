package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.StartReceiver;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.testing.process.Await;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group that returns under a retired name. The node is real, because the simulator forbids a repeated term. */
@Tag("slow")
class ReturningGroupTest {
    private static final String GROUP = "orders";
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final OrderChain chain = new OrderChain(GROUP);

    @TempDir
    Path directory;

    private MusterNode.Builder node() {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.shards", "1")
                .property("muster.release", "off");
    }

    /** Starts the node with the group, places orders, and returns the number of messages that the topic has had. */
    private long place(String... ids) {
        return withGroup(services -> {
            chain.install(services);
            for (String id : ids) {
                chain.write(services, "p" + id);
            }
            Await.until(
                    "the mails",
                    WAIT,
                    () -> chain.mails.keySet().containsAll(List.of(ids)) && chain.isDrained(services));
            return OrderChain.topic(services).status().nextOffset();
        });
    }

    private <T> T withGroup(Function<Services, T> action) {
        AtomicReference<Services> prepared = new AtomicReference<>();
        MusterNode.Builder builder = node().handler(GROUP, chain.handler("n1")).serviceGroups(config -> {
            prepared.set(Services.prepare(config, List.of(Service.WORKFLOWS, Service.TOPICS)));
            chain.declare("n1", prepared.get());
            return prepared.get().handlers();
        });
        try (MusterNode node = builder.start();
                Services services = prepared.get()) {
            services.attach(node);
            return action.apply(services);
        }
    }

    private static ShardModule shardsOf(Services services) {
        try {
            Field field = Services.class.getDeclaredField("shards");
            field.setAccessible(true);
            return (ShardModule) field.get(services);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @Test
    void itsWorkIsDeliveredOnce() {
        assertEquals(8, place("a", "b", "c", "d"));
        Services.start(node().property("muster.groups.retired", GROUP), Service.WORKFLOWS, Service.TOPICS)
                .close();
        assertEquals(10, place("e"));
        assertEquals(12, place("f"));
        chain.mails.forEach((id, jobs) -> assertEquals(1, jobs.size(), id));
    }

    /** Neither the times nor the end of the log tell these jobs from those that the shard has stored. */
    @Test
    void itsFirstJobsOutlastALeaderChangeAfterAnUntimedPosition() {
        assertEquals(JournalReply.Status.OK, deliverWithoutTime("a").status());
        Services.start(node().property("muster.groups.retired", GROUP), Service.WORKFLOWS, Service.TOPICS)
                .close();
        List<String> ids = List.of("b", "c", "d", "e", "f", "g");
        withGroup(services -> {
            ids.forEach(id -> chain.write(services, "m" + id));
            return ids;
        });
        place("last");
        assertTrue(chain.mails.keySet().containsAll(ids), chain.mails::toString);
    }

    /** A shard below level 8 stores no times, also for jobs that were logged when all members could store them. */
    @Test
    void aReplayDoesNotRepeatJobsThatAShardHasReceivedWithoutTimes() {
        assertEquals(JournalReply.Status.OK, deliverWithoutTime("a", "b", "c").status());

        assertEquals(2, place("last"));
        assertEquals(Set.of("last"), chain.mails.keySet());
    }

    private JournalReply deliverWithoutTime(String... ids) {
        return withGroup(services -> {
            // No relay runs in this term, so the position below stands for the delivery.
            List.of(ids).forEach(id -> chain.write(services, "m" + id));
            // The status may lag behind the latest write, so that one starts nothing.
            chain.write(services, "nothing");
            var position = new EventPosition(0, services.node().glance(GROUP).commitIndex(), 0, 0);
            var shards = shardsOf(services).client(JournalState.PART);
            ShardId shard = shards.layout().of(ShardId.DEFAULT_GROUP).getFirst();
            var untimed = JournalCommand.Requested.at(position, new UUID(0, 0), null, null);
            String channel = StartReceiver.channel(GROUP, "Mailer.send", "");
            return shards.call(shard, new JournalCommand.StartOnce(channel, 1, List.of(untimed)), shards.options());
        });
    }
}
