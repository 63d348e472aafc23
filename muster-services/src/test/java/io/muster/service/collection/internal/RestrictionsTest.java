package io.muster.service.collection.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.service.collection.Change;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.internal.stalls.Stalls;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("slow")
class RestrictionsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Map<String, List<String>> BILLING = Map.of("role", List.of("web", "billing"));

    private final Map<String, Map<String, List<String>>> claims =
            new HashMap<>(Map.of("n1", BILLING, "n2", BILLING, "n3", Map.of("role", List.of("web"))));
    private final Map<String, DataModule> modules = new HashMap<>();
    private final SimNodes sim = SimNodes.builder(1)
            .nodes(3)
            .property("muster.snapshot.entries", "20")
            .groups(id -> {
                modules.put(id, new DataModule(new Stalls(), node -> claims.get(id)));
                return on(id).handlers();
            })
            .onStart(node -> on(node.id()).start(node))
            .start();

    @AfterEach
    void close() {
        sim.close();
    }

    private DataModule on(String node) {
        return modules.get(node);
    }

    private ReplicatedMap<String, Integer> map(String node) {
        return on(node).map("m", String.class, Integer.class);
    }

    private static void assertRefused(Executable call) {
        assertEquals("MUSTER-0838", assertThrows(ServiceException.class, call).code());
    }

    @Test
    void aNodeWithoutTheClaimCanDoNothing() {
        on("n1").restrict("m", "role", "billing");
        map("n2").bounded(2).put("a", 1);
        assertRefused(() -> map("n3").put("a", 2));
        assertRefused(() -> map("n3").get("a"));
        assertRefused(() -> map("n3").at(Consistency.LOCAL).keySet().iterator().next());
        assertRefused(() -> map("n3").watch(change -> {}));
        assertRefused(() -> on("n3").delete("m"));
        assertRefused(() -> on("n3").unrestrict("m"));
        assertRefused(() -> on("n3").restrict("other", "role", "billing"));
        on("n2").unrestrict("m");
        assertEquals(1, map("n3").put("a", 2));
    }

    @Test
    void restrictionsAddUpAndOutlastTheContentAndASnapshot() {
        List.of("billing", "web", "billing").forEach(role -> on("n1").restrict("m", "role", role));
        IntStream.range(0, 45).forEach(i -> map("n1").put("a", i));
        on("n1").delete("m");
        sim.runFor(SECOND);
        sim.crash("n3");
        sim.restart("n3");
        assertRefused(() -> map("n3").put("a", 1));
        assertEquals(Map.of("role", List.of("billing", "web")), on("n3").restrictions("m"));
        sim.converge();
    }

    /** Returns a node whose replica lacks the new restriction. */
    private String restrictUnseen(String name, Map<String, List<String>> itsClaims) {
        on("n1").restrict("other", "role", "web");
        sim.runFor(SECOND);
        String leader = sim.leader(DataState.GROUP);
        String behind = leader.equals("n3") ? "n2" : "n3";
        claims.put(leader, BILLING);
        claims.put(behind, itsClaims);
        sim.cut(leader, behind);
        on(leader).restrict(name, "role", "billing");
        sim.heal();
        return behind;
    }

    @Test
    void theLogRefusesANodeThatHasNotSeenTheRestriction() {
        String behind = restrictUnseen("m", Map.of());
        assertRefused(() -> map(behind).put("a", 1));
        assertEquals(0, map("n1").size());
    }

    @Test
    void aKeyedWriteThatMeetsANewRestrictionTakesEffectOnce() {
        String behind = restrictUnseen("c", BILLING);
        assertEquals(5, on(behind).counter("c").add(5, "request-1"));
        assertEquals(5, on("n1").counter("c").add(5, "request-1"));
        assertEquals(5, on("n1").counter("c").get());
    }

    @Test
    void aWatchEndsWhenItsNodeLosesTheClaim() {
        on("n1").restrict("m", "role", "billing");
        List<Change<String, Integer>> seen = new ArrayList<>();
        map("n2").watch(seen::add);
        sim.runFor(SECOND);
        for (Map<String, List<String>> ticket : List.<Map<String, List<String>>>of(BILLING, Map.of(), BILLING)) {
            claims.put("n2", ticket);
            map("n1").merge("a", 1, Integer::sum);
            sim.runFor(SECOND);
        }
        assertEquals(2, seen.size(), seen.toString());
    }

    @Test
    void theClaimsOfANameAreBounded() {
        List<String> roles = IntStream.rangeClosed(0, Restrictions.CLAIMS_MAX)
                .mapToObj(i -> "r" + i)
                .toList();
        claims.put("n1", Map.of("role", roles));
        roles.stream().skip(1).forEach(role -> on("n1").restrict("m", "role", role));
        assertEquals(
                "MUSTER-0839",
                assertThrows(ServiceException.class, () -> on("n1").restrict("m", "role", "r0"))
                        .code());
    }
}
