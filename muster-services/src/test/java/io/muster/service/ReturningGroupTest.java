package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.testing.process.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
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
        AtomicReference<Services> prepared = new AtomicReference<>();
        MusterNode.Builder builder = node().handler(GROUP, chain.handler("n1")).serviceGroups(config -> {
            prepared.set(Services.prepare(config, List.of(Service.WORKFLOWS, Service.TOPICS)));
            chain.declare("n1", prepared.get());
            return prepared.get().handlers();
        });
        try (MusterNode node = builder.start();
                Services services = prepared.get()) {
            services.attach(node);
            chain.install(services);
            for (String id : ids) {
                chain.write(services, "p" + id);
            }
            Await.until(
                    "the mails",
                    WAIT,
                    () -> chain.mails.keySet().containsAll(List.of(ids)) && chain.isDrained(services));
            return OrderChain.topic(services).status().nextOffset();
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
}
