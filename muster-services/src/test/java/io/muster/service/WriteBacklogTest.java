package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work that writes start, while its destination is full. */
@Tag("slow")
class WriteBacklogTest {
    private static final String GROUP = "orders";

    private final OrderChain chain = new OrderChain(GROUP);
    private final Map<String, Services> services = new TreeMap<>();

    private SimNodes sim;

    @BeforeEach
    void start() {
        Map<String, String> keys = Map.of("muster.shards", "1", "muster.limits.heap", "64MiB");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(1)
                .nodes(3)
                .groups(id -> {
                    services.put(id, Services.prepare(config, List.of(Service.WORKFLOWS, Service.TOPICS)));
                    Map<String, CommandHandler> groups =
                            new TreeMap<>(services.get(id).handlers());
                    groups.put("default", CommandHandler.NONE);
                    groups.put(GROUP, chain.handler(id));
                    chain.declare(id, services.get(id));
                    return groups;
                })
                .onStart(node -> {
                    services.get(node.id()).attach(node);
                    chain.install(services.get(node.id()));
                })
                .beforeStop(node -> services.get(node.id()).close());
        keys.forEach(builder::property);
        sim = builder.start();
        sim.runFor(Duration.ofSeconds(8));
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private Services follower() {
        return services.get(sim.leader(GROUP).equals("n1") ? "n2" : "n1");
    }

    private void restartAll() {
        sim.ids().forEach(sim::stop);
        sim.ids().forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(10));
    }

    private void assertMailedOnce(List<String> ids) {
        sim.runUntil(
                "the mails", Duration.ofMinutes(2), () -> chain.mails.keySet().containsAll(ids));
        sim.runFor(Duration.ofSeconds(2));
        ids.forEach(id -> assertEquals(1, chain.mails.get(id).size(), id));
    }

    @Test
    void aFullTopicStopsNeitherOtherWritesNorRepetitions() {
        List<String> accepted = chain.fill(follower());
        chain.write(follower(), "p" + accepted.getLast());
        chain.write(follower(), "mwelcome");
        assertMailedOnce(List.of("welcome"));
    }

    @Test
    void aFullTopicDoesNotStopItsConsumer() {
        List<String> accepted = chain.fill(follower());
        restartAll();
        chain.partnerDown = false;
        assertMailedOnce(accepted);
    }
}
