package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterNode;
import io.muster.config.ClientIds;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClientBuildsTest {
    private final Map<String, Builds> builds = new TreeMap<>();

    private void deploy(SimNodes sim, String node, int version) {
        sim.restart(node);
        builds.get(node).define(ClientBuildsTest.class, Definition.workflow("order", version));
        sim.runFor(Duration.ofSeconds(65));
    }

    private List<String> outdated() {
        return builds.keySet().stream().filter(id -> builds.get(id).outdated()).toList();
    }

    @Test
    void aClientLearnsOfNewerMembersAndMembersIgnoreANewerClient() {
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(2)
                .founders(1)
                .properties(id -> id.equals("n2") ? Map.of("muster.role", "client") : Map.of())
                .groups(id -> Map.of(MusterNode.DEFAULT_GROUP, CommandHandler.NONE))
                .onStart(node -> {
                    Builds started = new Builds();
                    started.start(node);
                    builds.put(ClientIds.nameOf(node.id()), started);
                })
                .start()) {
            deploy(sim, "n1", 1);
            deploy(sim, "n2", 2);
            assertEquals(List.of(), outdated());
            deploy(sim, "n1", 3);
            assertEquals(List.of("n2"), outdated());
        }
    }
}
