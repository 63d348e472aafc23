package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes on sockets, each with its log and its snapshots in MVStores. */
@Tag("deep")
final class MvClusterTest {
    private static final Duration TIMEOUT = Timeouts.seconds(20);
    private static final int NODES = 3;

    /** Adds up numbers by name. */
    static final class Sums implements StateMachine<Sums.Add, Long> {
        record Add(String name, long value) {}

        private final Map<String, Long> sums = new TreeMap<>();

        @Override
        public Long apply(Add add, ApplyContext context) {
            return sums.merge(add.name(), add.value(), Long::sum);
        }
    }

    private final List<FreePort> ports = new ArrayList<>();
    private final Map<Integer, MusterNode> nodes = new TreeMap<>();
    private final Map<Integer, Sums> states = new TreeMap<>();

    private void start(Path directory, int number) {
        String peers = ports.stream()
                .map(port -> "n" + (ports.indexOf(port) + 1) + "=127.0.0.1:" + port.number())
                .collect(Collectors.joining(","));
        Sums state = new Sums();
        states.put(number, state);
        nodes.put(
                number,
                MusterNode.builder()
                        .property("muster.preset", "testing")
                        .nodeId("n" + (number + 1))
                        .host("127.0.0.1")
                        .port(ports.get(number).number())
                        .peers(peers)
                        .dataDirectory(directory.resolve("n" + (number + 1)))
                        .property("muster.snapshot.entries", "100")
                        .property("muster.compaction.retain-entries", "10")
                        .storage(new MvStorage())
                        .group("default", state)
                        .start());
    }

    private void stop(int number) {
        MusterNode node = nodes.remove(number);
        if (node != null) {
            node.close();
        }
    }

    private MusterNode node(int number) {
        return Objects.requireNonNull(nodes.get(number));
    }

    private long add(int number, long value) {
        return node(number).group("default").write(new Sums.Add("a", value), TIMEOUT);
    }

    private long sum(int number) {
        Sums state = Objects.requireNonNull(states.get(number));
        return node(number)
                .group("default")
                .read(Consistency.LINEARIZABLE, TIMEOUT, () -> state.sums.getOrDefault("a", 0L));
    }

    @Test
    void threeNodesKeepTheirDataInMvStores(@TempDir Path directory) {
        try {
            for (int i = 0; i < NODES; i++) {
                ports.add(FreePort.lease());
            }
            for (int i = 0; i < NODES; i++) {
                start(directory, i);
            }
            for (int i = 1; i <= 150; i++) {
                assertEquals(i, add(i % NODES, 1));
            }
            // one misses a compaction, and is brought up by a snapshot and the entries behind it
            stop(0);
            for (int i = 151; i <= 400; i++) {
                assertEquals(i, add(1 + i % 2, 1));
            }
            start(directory, 0);
            assertEquals(400, sum(0));
            // all of them come back from what their disks hold
            for (int i = 0; i < NODES; i++) {
                stop(i);
            }
            for (int i = 0; i < NODES; i++) {
                Path own = directory.resolve("n" + (i + 1));
                assertTrue(Files.exists(own.resolve(MvLog.NAME)) && Files.exists(own.resolve(MvSnapshots.NAME)));
                assertTrue(Files.notExists(own.resolve("log")) && Files.exists(own.resolve("snap/elsewhere")));
                assertEquals(List.of(), DataDirectory.at(own, new MvStorage()).verify());
                start(directory, i);
            }
            for (int i = 0; i < NODES; i++) {
                assertEquals(400, sum(i));
            }
            assertEquals(401, add(0, 1));
        } finally {
            List.copyOf(nodes.keySet()).forEach(this::stop);
            ports.forEach(FreePort::close);
        }
    }
}
