package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.SimNodes;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class AdoptedLocksTest {
    private static final Map<String, String> KEYS =
            Map.of("muster.election-timeout", "1s", "muster.heartbeat-interval", "250ms");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Method method = Runnable.class.getDeclaredMethods()[0];
    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, AdoptedLocks> locks = new TreeMap<>();

    @AutoClose
    private final SimNodes sim = start();

    private SimNodes start() {
        MusterConfig config = MusterConfig.read(KEYS::get, KEYS.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(1)
                .groups(id -> {
                    services.put(id, Services.prepare(config, List.of(Service.LOCKS)));
                    return services.get(id).handlers();
                })
                .onStart(node -> {
                    services.get(node.id()).attach(node);
                    locks.put(node.id(), new AdoptedLocks());
                });
        KEYS.forEach(builder::property);
        return builder.start();
    }

    private void campaign(String node) {
        locks.get(node).campaign(services.get(node), method);
    }

    private List<String> permitted() {
        return sim.ids().stream().filter(id -> locks.get(id).mayRun(method)).toList();
    }

    @Test
    void aNodeThatIsCutOffStopsBeforeTheNextOneRuns() {
        sim.ids().forEach(this::campaign);
        sim.runUntil("a holder", LIMIT, () -> !permitted().isEmpty());
        String first = permitted().getFirst();

        sim.partition(first);
        sim.runUntil("another holder", LIMIT, () -> permitted().stream().anyMatch(id -> !id.equals(first)));
        assertEquals(1, permitted().size(), permitted()::toString);
    }

    @Test
    void aNewHolderWaitsASecondBeforeItRuns() {
        sim.leader("muster-locks");
        Duration begun = sim.now();
        campaign("n1");
        sim.runUntil("a holder", LIMIT, () -> !permitted().isEmpty());

        Duration waited = sim.now().minus(begun);
        assertEquals(1, waited.toSeconds(), waited::toString);
    }
}
