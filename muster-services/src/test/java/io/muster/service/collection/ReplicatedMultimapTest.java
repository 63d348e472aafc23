package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReplicatedMultimapTest extends CollectionFixture {
    record Role(String name, int rank) {}

    interface Later {
        record Role(int rank, String name) {}
    }

    @Test
    void keysThatBeginAlikeKeepTheirOwnValues() {
        ReplicatedMultimap<String, Integer> map = on("n1").multimap("m", String.class, Integer.class);
        assertEquals(600, map.putAll("a", IntStream.range(-300, 300).boxed().toList()));
        assertTrue(map.put("ab", 1) && map.put("", 2) && map.put("b", 3));
        assertFalse(map.put("ab", 1));
        assertEquals(Set.of("", "a", "ab", "b"), map.keySet());
        assertEquals(Set.of(2), map.get(""));
        assertTrue(map.remove("a", 7));
        assertFalse(map.remove("a", 7) || map.contains("a", 7));
        assertEquals(599, map.removeAll("a"));
        assertFalse(map.containsKey("a"));
        Set<Map.Entry<String, Integer>> pairs = new HashSet<>();
        map.forEach(pairs::add);
        assertEquals(Set.of(Map.entry("ab", 1), Map.entry("", 2), Map.entry("b", 3)), pairs);
    }

    @Test
    void aPairExpiresByItself() {
        ReplicatedMultimap<Role, String> map = on("n1").multimap("m", Role.class, String.class);
        Role admin = new Role("admin", 1);
        map.put(admin, "ada");
        map.put(admin, "bob", SECOND);
        assertEquals(Set.of("ada", "bob"), map.get(admin));
        sim.runFor(SECOND);
        assertEquals(Set.of("ada"), map.get(admin));
        assertEquals(1, map.size());
    }

    @Test
    void valuesThatCannotBeComparedAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> on("n1").multimap("m", String.class, Double.class));
        on("n1").multimap("m", String.class, Role.class).put("ada", new Role("admin", 1));
        var changed = on("n2").multimap("m", String.class, Later.Role.class);
        assertEquals(
                "MUSTER-0833",
                assertThrows(ServiceException.class, () -> changed.remove("ada", new Later.Role(1, "admin")))
                        .code());
    }
}
