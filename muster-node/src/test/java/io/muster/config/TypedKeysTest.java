package io.muster.config;

import static io.muster.config.MusterConfigTest.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TypedKeysTest {
    @Test
    void getConvertsAlternativeSpellingsOfAValueToTheTypeOfItsKey() {
        MusterConfig config = read(
                        "muster.clock.max-skew",
                        "'10 minutes'",
                        "muster.placement.enabled",
                        "yes",
                        "muster.tracing.sample-every",
                        "1_000",
                        "muster.restore.from",
                        "file:///backups/a")
                .orThrow();
        assertEquals(Duration.ofMinutes(10), config.get(ClusterKeys.CLOCK_MAX_SKEW));
        assertTrue(config.get(ClusterKeys.PLACEMENT_ENABLED));
        assertEquals(1000, config.get(RuntimeKeys.TRACING_SAMPLE_EVERY));
        assertEquals(Optional.of(Path.of("/backups/a")), config.get(StorageKeys.RESTORE_FROM));
    }

    @Test
    void anUnsetKeyReadsAsItsPresetDefaultOrAsEmptyIfItIsOptional() {
        assertEquals(100, read().orThrow().get(RuntimeKeys.TRACING_SAMPLE_EVERY));
        assertEquals(1, read("muster.preset", "test").orThrow().get(RuntimeKeys.TRACING_SAMPLE_EVERY));
        assertEquals(Optional.empty(), read().orThrow().get(StorageKeys.RESTORE_FROM));
    }

    @Test
    void aSettingLookedUpByNameIsReturnedInNormalizedForm() {
        ConfigKeys.Key skew = ConfigKeys.named("muster.clock.max-skew");
        ConfigKeys.Key placement = ConfigKeys.named("muster.placement.enabled");
        MusterConfig config =
                read(skew.name(), "'10 minutes'", placement.name(), "yes").orThrow();
        assertEquals(Optional.of(Duration.ofMinutes(10)), config.duration(skew));
        assertEquals(Optional.of("true"), config.text(placement));
        assertEquals(Optional.of("false"), read().orThrow().text(placement));
        assertEquals(Optional.of(100L), config.number(ConfigKeys.named("muster.tracing.sample-every")));
        assertEquals(Optional.empty(), config.duration(ConfigKeys.named("muster.auth.jwt.max-age")));
    }

    @Test
    void getReturnsTheConfiguredValueOfEveryDurationSizeAndIntegerKey() {
        Map<String, String> values = MusterConfigTest.everyKey();
        values.remove("muster.discovery.file");
        MusterConfig config = MusterConfig.read(values::get, values.keySet()).orThrow();
        values.forEach((name, text) -> {
            ConfigKey<?> key = KeyCatalog.find(name).orElseThrow();
            switch (key.definition().type()) {
                case DURATION -> assertEquals(ConfigText.duration(text), config.get(key), name);
                case INTEGER, SIZE -> assertEquals(ConfigText.size(text), ((Number) config.get(key)).longValue(), name);
                default -> assertNotNull(config.get(key), name);
            }
        });
    }

    @Test
    void configKeysOfAModuleThatIsNotInstalledAreAcceptedUnlessMisspelled() {
        MusterConfig.Reading reading =
                read("muster.shards", "4", "muster.queue.mail.rate", "5/s", "muster.temporal.tls", "true");
        assertEquals(List.of(), reading.errors());
        assertEquals(List.of(), reading.warnings());
        assertTrue(read("muster.shard", "4").errors().getFirst().text().contains("did you mean muster.shards?"));
    }

    @Test
    void theErrorForATooLongDurationStatesTheAllowedRange() {
        assertEquals(
                "'2h' is out of range: use 0ms to 1h",
                read("muster.members.probe-interval", "2h").errors().getFirst().text());
    }

    @Test
    void configKeysOfAModuleThatIsNotInstalledStillReturnTheirDefaults() {
        MusterConfig config = read().orThrow();
        assertEquals(Optional.of(12L), config.number(ConfigKeys.named("muster.shards")));
        assertEquals(Optional.of(32L << 20), config.number(ConfigKeys.named("muster.shard.max-bytes")));
        assertEquals(Optional.of(Duration.ofSeconds(15)), config.duration(ConfigKeys.named("muster.shutdown.grace")));
    }
}
