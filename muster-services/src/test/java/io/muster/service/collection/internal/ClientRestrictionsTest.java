package io.muster.service.collection.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ServiceException;
import io.muster.config.ClientIds;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.internal.stalls.Stalls;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("slow")
class ClientRestrictionsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Map<String, DataModule> modules = new HashMap<>();
    private final SimNodes sim = SimNodes.builder(1)
            .nodes(5)
            .founders(3)
            .properties(id -> Set.of("n4", "n5").contains(id) ? Map.of("muster.role", "client") : Map.of())
            .groups(id -> {
                Map<String, List<String>> claims = Map.of("role", List.of(id.equals("n5") ? "web" : "billing"));
                modules.put(id, new DataModule(new Stalls(), node -> claims));
                return modules.get(id).handlers();
            })
            .onStart(node -> modules.get(ClientIds.nameOf(node.id())).start(node))
            .start();

    @AfterEach
    void close() {
        sim.close();
    }

    private ReplicatedMap<String, Integer> map(String node) {
        return modules.get(node).map("m", String.class, Integer.class);
    }

    private static void assertRefused(Executable call) {
        assertEquals("MUSTER-0838", assertThrows(ServiceException.class, call).code());
    }

    @Test
    void aClientNeedsTheClaimLikeAMember() {
        List.of("n4", "n5").forEach(sim::restart);
        List<Object> seen = new ArrayList<>();
        map("n5").watch(seen::add);
        sim.runFor(SECOND.multipliedBy(10));
        modules.get("n1").restrict("m", "role", "billing");
        map("n4").put("a", 1);
        sim.runFor(SECOND);
        assertEquals(1, seen.size(), "only the content from before the restriction");
        assertEquals(1, map("n4").get("a"));

        sim.crash("n5");
        sim.restart("n5");
        assertRefused(() -> map("n5").get("a"));
        assertRefused(() -> map("n5").watch(change -> {}));
        assertRefused(() -> map("n5").put("a", 2));
        modules.get("n4").unrestrict("m");
        assertEquals(1, map("n5").put("a", 2));
    }
}
