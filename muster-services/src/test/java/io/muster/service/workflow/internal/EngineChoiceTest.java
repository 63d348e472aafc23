package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EngineChoiceTest {
    private static String refusal(Map<String, String> properties) {
        MusterConfig config =
                MusterConfig.read(properties::get, properties.keySet()).orThrow();
        return assertThrows(ServiceException.class, () -> Services.prepare(config, List.of(Service.WORKFLOWS)))
                .getMessage();
    }

    @Test
    void temporalNeedsItsTargetAndItsModule() {
        assertTrue(refusal(Map.of("muster.workflow.engine", "temporal")).contains("set muster.temporal.target"));
        assertTrue(refusal(Map.of("muster.workflow.engine", "temporal", "muster.temporal.target", "127.0.0.1:1"))
                .contains("io.muster:muster-temporal"));
    }

    @Test
    void theStoreNeedsItsModule() {
        assertTrue(refusal(Map.of("muster.workflow.store", "mvstore")).contains("io.muster:muster-mvstore"));
    }
}
