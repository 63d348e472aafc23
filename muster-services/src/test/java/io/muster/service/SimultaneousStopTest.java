package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real nodes, because a simulated node cannot be closed while another is closing. */
@Tag("deep")
@SuppressWarnings("try") // the nodes are closed early
class SimultaneousStopTest {
    private static final Duration TIMEOUT = Timeouts.seconds(60);

    /** A stop that waits for a transfer takes this long, which no slow machine explains. */
    private static final Duration ELECTION_TIMEOUT = Timeouts.seconds(20);

    private static Services start(String id, FreePort port, String peers) {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId(id)
                .port(port.number())
                .property("muster.peers", peers)
                .property("muster.data.dir", "memory:")
                .property("muster.shutdown.timeout", TIMEOUT.toSeconds() + "s")
                .property("muster.election-timeout", ELECTION_TIMEOUT.toSeconds() + "s");
        return Services.start(builder, Service.LOCKS, Service.COLLECTIONS);
    }

    @Test
    void leadersThatStopTogetherDoNotWaitForEachOthersTransfers() {
        try (FreePort one = FreePort.lease();
                FreePort two = FreePort.lease()) {
            String peers = "n1=127.0.0.1:" + one.number() + ",n2=127.0.0.1:" + two.number();
            try (Services n1 = start("n1", one, peers);
                    Services n2 = start("n2", two, peers)) {
                List<String> groups = n1.node().groups();
                for (String group : groups) {
                    n1.node()
                            .when(group)
                            .online()
                            .orTimeout(Timeouts.scale(60), TimeUnit.SECONDS)
                            .join();
                    n1.node().administration().transfer(group, "n" + (1 + groups.indexOf(group) % 2), TIMEOUT);
                }
                n1.drain();
                n2.drain();
                long began = System.nanoTime();
                try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
                    threads.execute(n1::close);
                    threads.execute(n2::close);
                }
                Duration took = Duration.ofNanos(System.nanoTime() - began);
                assertTrue(took.compareTo(ELECTION_TIMEOUT.minusSeconds(1)) < 0, "the stop took " + took);
            }
        }
    }
}
