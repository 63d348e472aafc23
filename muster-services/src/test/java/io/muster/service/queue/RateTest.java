package io.muster.service.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.service.Service;
import io.muster.service.Services;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RateTest {
    @ParameterizedTest
    @CsvSource({
        "100/s,100/s",
        "' 5 / 10s ',5/10s",
        "600 per minute,600/m",
        "1_000/Hour,1000/h",
        "3 per 2 days,3/48h",
        "1/250ms,1/250ms",
        "10/min,10/m",
        "2/PT1S,2/s"
    })
    void readsOrdinarySpellings(String text, String canonical) {
        assertEquals(canonical, Rate.parse(text).toString());
        assertEquals(Rate.parse(text), Rate.parse(canonical));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "100", "0/s", "1.5/s", "5/fortnight", "5/1ms", "99999999999/s"})
    void refusesOtherTexts(String text) {
        assertThrows(IllegalArgumentException.class, () -> Rate.parse(text));
    }

    @Test
    void aWrongRateInTheConfigurationNamesItsKey() {
        Map<String, String> keys =
                Map.of("muster.preset", "testing", "muster.node.id", "n1", "muster.queue.mail.rate", "fast");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        String message = assertThrows(
                        DeploymentRejectedException.class, () -> Services.prepare(config, List.of(Service.WORKFLOWS)))
                .getMessage();
        assertTrue(message.contains("muster.queue.mail.rate: 'fast' is not a rate"), message);
    }
}
