package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.cdi.ReadOnly;
import io.muster.service.collection.ReplicatedMap;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The front end for CDI Lite creates the beans of collections at build time. */
@Tag("deep")
@QuarkusTest
class LiteInjectionTest {
    @Inject
    @Named("rates")
    ReplicatedMap<String, Integer> rates;

    @Inject
    @ReadOnly("rates")
    ReplicatedMap<String, Integer> view;

    @Test
    void aReadOnlyViewSeesTheWritesOfTheNamedMap() {
        rates.put("nok", 11);
        assertEquals(11, view.get("nok"));
        assertThrows(UnsupportedOperationException.class, () -> view.put("nok", 12));
    }
}
