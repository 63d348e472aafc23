package io.muster.cdi.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** No two callers can produce the same key. */
class HeaderKeyTest {
    private static final String UUID = "0b5e6c1e-7a52-4c0e-9f55-3f6d1c2a8b90";

    private static String key(@Nullable String user, String header) {
        return HeaderKey.of(user, List.of(header));
    }

    @Test
    void aNameCannotImitateAnother() {
        assertEquals("alice:k1", key("alice", "k1"));
        assertNotEquals(key("a", "b:c"), key("a:b", "c"));
        assertNotEquals(key("a%3Ab", "c"), key("a:b", "c"));
        assertNotEquals(key("\ud800", "c"), key("\ud801", "c"));
    }

    @Test
    void anAnonymousCallerNeedsAUuid() {
        assertEquals(UUID, key(null, UUID));
        for (String header : List.of("k1", "alice:k1", "alice:" + UUID, "1-1-1-1-1", "")) {
            assertThrows(IllegalArgumentException.class, () -> key(null, header), header);
        }
    }

    @Test
    void aLongKeyIsHashed() {
        assertEquals(255, key("a", "k".repeat(253)).length());
        String hashed = key("a", "k".repeat(254));
        assertTrue(hashed.matches(":\\p{XDigit}{64}"), hashed);
        assertNotEquals(hashed, key("b", "k".repeat(254)));
    }
}
