package io.muster.testing.release;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with a state machine that names its code. */
@Tag("deep")
class PlainMachineReleaseTest {

    private static final Duration TIMEOUT = Timeouts.seconds(30);

    @TempDir
    Path directory;

    private final List<FreePort> ports = List.of(FreePort.lease(), FreePort.lease(), FreePort.lease());
    private final MusterNode[] nodes = new MusterNode[3];

    /** Adds each command times a factor, and takes some time to load a sum. */
    static final class Sum implements StateMachine<Long, Long> {
        private final long factor;
        private final Duration loading;
        private long sum;

        Sum(long factor, Duration loading) {
            this.factor = factor;
            this.loading = loading;
        }

        @Override
        public Long apply(Long command, ApplyContext context) {
            sum += factor * command;
            return sum;
        }

        @Override
        public void save(SnapshotOut out) {
            out.value("sum", Long.class, sum);
        }

        @Override
        public void load(SnapshotIn in) {
            sum = in.value("sum", Long.class);
            long end = System.nanoTime() + (sum == 0 ? 0 : loading.toNanos());
            while (end - System.nanoTime() > 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
        }

        @Override
        public String codeVersion() {
            return "times " + factor;
        }
    }

    private void start(int node, Sum machine) {
        if (nodes[node] != null) {
            nodes[node].close();
        }
        nodes[node] = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n" + node)
                .port(ports.get(node).number())
                .peers("n0=127.0.0.1:%d,n1=127.0.0.1:%d,n2=127.0.0.1:%d"
                        .formatted(ports.stream().map(FreePort::number).toArray()))
                .dataDirectory(directory.resolve("n" + node))
                .property("muster.release", "auto")
                .property("muster.write.timeout", "1s")
                .group(DEFAULT_GROUP, machine)
                .start();
    }

    private void await(int node, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    deadline - System.nanoTime() > 0, () -> nodes[node].status().toString());
            LockSupport.parkNanos(5_000_000);
        }
    }

    private long add(int node) {
        return nodes[node].group(DEFAULT_GROUP).write(1L, TIMEOUT);
    }

    private long read(int node) {
        Sum machine = nodes[node].group(DEFAULT_GROUP).machine(Sum.class);
        return nodes[node].group(DEFAULT_GROUP).read(Consistency.LINEARIZABLE, TIMEOUT, () -> machine.sum);
    }

    @AfterEach
    void close() {
        for (MusterNode node : nodes) {
            node.close();
        }
        ports.forEach(FreePort::close);
    }

    @Test
    void aSwitchThatWouldOutlastTheTimeoutOfWritesWaitsForAnOperator() {
        for (int node = 0; node < 3; node++) {
            start(node, new Sum(1, Duration.ZERO));
        }
        assertEquals(1, add(0));
        assertEquals(List.of(1L, 1L), List.of(read(1), read(2)));

        start(2, new Sum(10, Duration.ofMillis(1100)));
        await(2, () -> nodes[2].status().ready());
        start(1, new Sum(10, Duration.ofMillis(1100)));
        await(1, () -> String.valueOf(nodes[1].status().reason()).contains("muster release switch"));
        assertEquals(2, add(1));
        assertEquals(2, read(1));
        assertFalse(nodes[1].status().ready());
        nodes[1].administration().switchRelease(DEFAULT_GROUP, TIMEOUT);
        await(1, () -> nodes[1].status().ready());

        assertEquals(12, add(0));
        assertEquals(12, read(0));
    }
}
