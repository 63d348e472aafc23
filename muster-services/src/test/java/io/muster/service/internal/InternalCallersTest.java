package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class InternalCallersTest {
    @Test
    void aThreadMayCallInternalMethodsOnlyWhileItsActivityRuns() throws Exception {
        assertTrue(InternalCallers.run(InternalCallers::includeThisThread));
        assertFalse(InternalCallers.includeThisThread());

        assertThrows(
                IOException.class,
                () -> InternalCallers.run(() -> {
                    throw new IOException("the activity fails");
                }));
        assertFalse(InternalCallers.includeThisThread());
    }
}
