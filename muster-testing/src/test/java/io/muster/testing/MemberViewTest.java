package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.Member;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MemberViewTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimNodes sim = SimNodes.builder(1)
            .nodes(3)
            .groups(id -> Map.of("default", CommandHandler.NONE))
            .property("muster.node.labels", "zone=a")
            .start();

    @BeforeEach
    void connect() {
        sim.runFor(Duration.ofSeconds(3));
    }

    @AfterEach
    void stop() {
        sim.close();
    }

    private Member seenByN1(String id) {
        return sim.node("n1").status().members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private void label(String id, String... labels) {
        sim.node(id).administration().setLabels(List.of(labels));
        sim.runFor(SECOND);
    }

    @Test
    void eachLabelChangeFiresOneEventAndARestartRestoresTheConfiguredLabels() {
        List<String> updates = new ArrayList<>();
        sim.node("n1").listen(event -> {
            if (event instanceof ClusterEvent.MemberUpdated updated) {
                updates.add(updated.node() + updated.labels());
            }
        });
        label("n2", " gpu ", "zone=b");
        assertEquals(Set.of("gpu", "zone=b"), seenByN1("n2").labels());
        label("n2", "zone=b", "gpu");
        label("n1");
        sim.crash("n2");
        sim.restart("n2");
        sim.runFor(Duration.ofSeconds(10));
        assertEquals(List.of("n2[gpu, zone=b]", "n1[]", "n2[zone=a]"), updates);
    }

    @Test
    void aNodeLabelChangedDuringAPartitionReachesPeersAfterThePartitionHeals() {
        sim.partition("n2");
        label("n2", "gpu");
        assertFalse(seenByN1("n2").hasLabel("gpu"));
        sim.heal();
        sim.runUntil(
                "the label arrives",
                Duration.ofSeconds(10),
                () -> seenByN1("n2").hasLabel("gpu"));
    }

    @Test
    void anInvalidNodeLabelIsRefusedAndTheExistingLabelsAreKept() {
        var refused = assertThrows(IllegalArgumentException.class, () -> label("n1", "gpu", "<b>"));
        assertTrue(refused.getMessage().contains("'<b>' is not a valid label"), refused.getMessage());
        assertEquals(Set.of("zone=a"), sim.node("n1").administration().labels());
    }

    @Test
    void aLongPauseOfAPeerDoesNotInflateItsMeasuredRoundTripTime() {
        assertEquals(0, seenByN1("n1").roundTripMicros());
        assertTrue(seenByN1("n2").roundTripMicros() > 0);
        assertFalse(seenByN1("n2").isWithin(Duration.ZERO));
        sim.pause("n2", Duration.ofSeconds(30));
        sim.runFor(Duration.ofSeconds(35));
        assertTrue(
                seenByN1("n2").isWithin(Duration.ofMillis(50)), seenByN1("n2").toString());
    }

    @Test
    void aMemberObserverThatThrowsStillReceivesEveryChangeUntilClosed() throws Exception {
        List<Boolean> heard = new ArrayList<>();
        AutoCloseable observation = sim.node("n1")
                .when()
                .members(member -> member.hasLabel("gpu"))
                .observe(2, holds -> {
                    heard.add(holds);
                    throw new IllegalStateException("planted");
                });
        label("n2", "gpu");
        assertEquals(List.of(), heard);
        label("n3", "gpu");
        sim.crash("n3");
        sim.runFor(Duration.ofSeconds(5));
        label("n1", "gpu");
        observation.close();
        label("n1");
        assertEquals(List.of(true, false, true), heard);
    }
}
