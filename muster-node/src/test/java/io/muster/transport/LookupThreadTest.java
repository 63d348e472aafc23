package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LookupThreadTest {
    @Test
    void aLookupFailsWithTheCauseIfItsThreadCannotStart() {
        AtomicBoolean done = new AtomicBoolean();
        Lookup<String> lookup = Lookup.start("h1", () -> List.of("found"), () -> done.set(true), task -> new Thread() {
            @Override
            public void start() {
                throw new OutOfMemoryError("unable to create native thread");
            }
        });
        assertEquals(List.of(), lookup.found());
        assertTrue(lookup.failure().contains("native thread"), lookup.failure());
        assertTrue(done.get());
    }
}
