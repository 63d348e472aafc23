package io.muster.service.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManagementRulesTest {
    private static String errors(Map<String, String> values) {
        return MusterConfig.read(values::get, values.keySet()).errors().toString();
    }

    @Test
    void weakOrSharedTokensAreRefusedWithoutShowingThem() {
        String token = "t".repeat(32);
        String weak = errors(Map.of("muster.management.admin-token", token + ",hunter2"));
        assertTrue(weak.contains("at least 32") && !weak.contains("hunter2"), weak);
        String shared =
                errors(Map.of("muster.management.admin-token", token, "muster.management.monitor-token", token));
        assertTrue(shared.contains("also an admin token") && !shared.contains(token), shared);
    }

    @Test
    void scheduledBackupsNeedADirectory() {
        assertTrue(errors(Map.of("muster.backup.cron", "0 2 * * *")).contains("needs muster.backup.directory"));
    }

    @Test
    void theVariablesOfTheCommandLineDoNotStopANode() {
        assertEquals(
                "[]", errors(Map.of("MUSTER_URL", "a", "muster.url", "a", "MUSTER_TOKEN", "b", "muster.token", "b")));
    }
}
