package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import jakarta.persistence.Entity;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** The warning about a JPA entity as a value. It is tested here because this module has the annotation. */
class JpaValueTest {
    @Entity
    static class Customer {
        long id;
    }

    record Order(Customer customer) {}

    @Test
    void anEntityIsAcceptedWithOneWarning() {
        List<String> lines = new ArrayList<>();
        Logger log = Logger.getLogger("io.muster.codec");
        log.setFilter(line -> !lines.add(line.getMessage()));
        try {
            assertEquals(List.of(), new Codecs().problems(Order.class, "ship"));
            assertEquals(List.of(), new Codecs().problems(Customer.class, "bill"));
        } finally {
            log.setFilter(null);
        }
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.getFirst().startsWith("MUSTER-1680 ship: Order.customer"), lines::toString);
    }
}
