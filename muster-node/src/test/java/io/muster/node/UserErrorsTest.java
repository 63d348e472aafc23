package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ClusterStatus;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.node.fixture.LogLines;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Errors of user code other than commands, which must leave the node running. */
@Tag("slow")
class UserErrorsTest {
    private static final Duration TIMEOUT = Timeouts.seconds(10);

    private final Echo echo = new Echo();

    @AutoClose
    private final MusterNode node = MusterNode.builder()
            .preset(Preset.TESTING)
            .nodeId("n1")
            .port(0)
            .property("muster.data.dir", "memory:")
            .property("muster.tracing.sample-every", "1")
            .group("default", echo)
            .start();

    static final class Echo implements StateMachine<Long, Long> {
        transient volatile boolean broken;

        @Override
        public Long apply(Long command, ApplyContext context) {
            return command;
        }

        @Override
        public void save(SnapshotOut out) {
            if (broken) {
                throw planted();
            }
        }

        @Override
        public void load(SnapshotIn in) {}
    }

    private static Error planted() {
        return new ServiceConfigurationError("planted");
    }

    private void assertRunning() {
        assertEquals(1L, node.group("default").<Long>write(1L, TIMEOUT));
        assertNull(node.glance("default").failure());
    }

    @Test
    void errorFromAGaugeOrExporterLosesOnlyThatMetricValue() {
        node.telemetry().gauge("broken", () -> {
            throw planted();
        });
        node.telemetry()
                .export(
                        (trace, name, attributes) -> {
                            throw planted();
                        },
                        (name, micros) -> {
                            throw planted();
                        });
        assertRunning();
        assertEquals(-1L, node.metrics().get("broken"));
    }

    @Test
    void aGaugeThatThrowsBecauseTheNodeIsStoppingLogsNoFailure() {
        node.telemetry().gauge("late", () -> {
            throw new NotReadyException(ClusterStatus.Phase.STOPPED, "this node is stopping", null);
        });
        try (LogLines lines = new LogLines()) {
            assertEquals(-1L, node.metrics().get("late"));
            assertEquals(List.of(), lines.with("has failed"));
        }
    }

    @Test
    void errorThrownWhileServingARequestIsReturnedToTheSender() {
        assertRunning();
        node.requests().serve("broken", body -> {
            throw planted();
        });
        var answer = node.requests().send("n1", "broken", new byte[0], TIMEOUT);
        String failure = assertThrows(CompletionException.class, answer::join).getMessage();
        assertTrue(failure.contains("planted"), failure);
    }

    @Test
    void anErrorThrownWhileSavingTheStateFailsTheSnapshotButLeavesTheNodeRunning() {
        assertRunning();
        echo.broken = true;
        assertThrows(MusterException.class, () -> node.administration().snapshot("default", TIMEOUT));
        assertRunning();
    }
}
