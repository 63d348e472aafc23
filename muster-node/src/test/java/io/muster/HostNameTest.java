package io.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A single node without a configured id, whose data directory was created under another host name. */
@Tag("slow")
class HostNameTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final String OLD_NAME = "laptop.office.example";

    @TempDir
    Path directory;

    static class Sum implements StateMachine<Integer, Integer> {
        int sum;

        @Override
        public Integer apply(Integer amount, ApplyContext context) {
            sum += amount;
            return sum;
        }
    }

    private MusterNode.Builder node(Preset preset) {
        return MusterNode.builder()
                .preset(preset)
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB")
                .group("default", new Sum());
    }

    private static int add(MusterNode node, int amount) {
        return node.group("default").<Integer>write(amount, TIMEOUT);
    }

    @BeforeEach
    void writeUnderTheOldName() {
        try (MusterNode node = node(Preset.DEVELOPMENT).nodeId(OLD_NAME).start()) {
            assertEquals(5, add(node, 5));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DEVELOPMENT", "PRODUCTION"})
    void aNodeKeepsItsIdAndDataWhenTheHostNameChanges(Preset preset) {
        try (MusterNode node = node(preset).start()) {
            assertEquals(OLD_NAME, node.id());
            assertEquals(7, add(node, 2));
        }
    }

    @Test
    void startFailsIfTheConfiguredNodeIdDiffersFromTheStoredOne() {
        assertThrows(MusterException.class, node(Preset.DEVELOPMENT).nodeId("other")::start);
    }
}
