package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetiredSettingsTest {
    private static final String KEY = "muster.exceptions";

    /** Reads the key from a source that lists it under {@code name}, as MicroProfile Config does. */
    private static MusterConfig.Reading read(String name, String value) {
        Map<String, String> keys = Map.of("muster.preset", "testing", KEY, value);
        return MusterConfig.read(keys::get, List.of("muster.preset", name));
    }

    @ParameterizedTest
    @ValueSource(strings = {KEY, "MUSTER_EXCEPTIONS", "%prod.muster.exceptions"})
    void theOnlyBehaviorIsAcceptedWithOneLine(String name) {
        MusterConfig.Reading reading = read(name, " 'Original' # as generated");
        assertEquals(read(name, "").orThrow(), reading.orThrow());
        assertEquals(
                List.of("MUSTER-1515 muster.exceptions: is retired, because 'original' is now the only behavior."
                        + " Remove the key"),
                reading.warnings().stream().map(Object::toString).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrapped", "auto", "nonsense"})
    void anyOtherValueIsRefusedWithItsStep(String value) {
        List<MusterConfig.Problem> errors = read("MUSTER_EXCEPTIONS", value).errors();
        assertEquals(1, errors.size(), errors::toString);
        String text = errors.getFirst().toString();
        assertTrue(text.startsWith("MUSTER-1515 muster.exceptions: is retired, and '" + value + "'"), text);
        assertTrue(text.contains("Catch the exception that the method throws"), text);
    }

    @Test
    void anEmptyValueCountsAsUnset() {
        MusterConfig.Reading reading = read(KEY, " ");
        assertEquals(List.of(), reading.errors());
        assertEquals(List.of(), reading.warnings());
    }

    @Test
    void theBuilderRefusesAValueEvenIfUnknownKeysOnlyWarn() {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .property("muster.config.unknown", "warn")
                .property(KEY, "wrapped");
        List<String> problems =
                assertThrows(DeploymentRejectedException.class, builder::start).problems();
        assertTrue(problems.getFirst().startsWith("MUSTER-1515 " + KEY), problems::toString);
    }
}
