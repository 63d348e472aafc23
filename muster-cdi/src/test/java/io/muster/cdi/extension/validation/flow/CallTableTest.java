package io.muster.cdi.extension.validation.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import org.junit.jupiter.api.Test;

/** The verdicts for libraries that the tests do not depend on. */
class CallTableTest {
    @Test
    void onlyTheJsonOfVertxIsSafe() {
        assertEquals(Kind.SAFE, CallTable.verdict("io.vertx.core.json.JsonObject", "<init>(Ljava/lang/String;)V"));
        assertEquals(Kind.UNKNOWN, CallTable.verdict("io.vertx.core.eventbus.EventBus", ""));
    }
}
