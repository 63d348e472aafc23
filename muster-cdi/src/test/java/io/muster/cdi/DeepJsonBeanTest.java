package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.testing.Sim;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import jakarta.json.spi.JsonProvider;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that nest JSON without a limit stop neither rollbacks nor snapshots. */
@Tag("slow")
class DeepJsonBeanTest {
    @Replicated
    public static class Drafts {
        private JsonObject draft = JsonValue.EMPTY_JSON_OBJECT;

        @Write(rollback = true)
        public void edit(int times, boolean fails) {
            JsonProvider json = JsonProvider.provider();
            for (int i = 0; i < times; i++) {
                draft = json.createObjectBuilder().add("previous", draft).build();
            }
            if (fails) {
                throw new IllegalArgumentException("rejected");
            }
        }

        public JsonObject draft() {
            return draft;
        }
    }

    @Test
    void aDeepValueIsRolledBackSavedAndRead() {
        try (Sim sim = Sim.open(1, 3, Drafts.class)) {
            Drafts drafts = sim.bean(sim.leader(), Drafts.class);
            drafts.edit(10_000, false);
            assertThrows(IllegalArgumentException.class, () -> drafts.edit(5, true));
            drafts.edit(1, false);
            sim.converge();
            sim.bean("n1", Cluster.class).administration().snapshot("default", Duration.ofSeconds(20));
            sim.nodes().forEach(sim::crash);
            sim.restartAll();
            sim.leader();
            for (String node : sim.nodes()) {
                int depth = 0;
                for (JsonObject at = sim.bean(node, Drafts.class).draft();
                        !at.isEmpty();
                        at = at.getJsonObject("previous")) {
                    depth++;
                }
                assertEquals(10_001, depth, node);
            }
        }
    }
}
