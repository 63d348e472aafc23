package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.MusterConfig;
import io.muster.node.events.EventHub;
import io.muster.node.fixture.Journal;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.storage.InitialVoters;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two replicas of an idle group in virtual time. A digest takes 2 seconds, so a replica takes one every 100 seconds
 * while it knows of a difference, and otherwise every 20 minutes.
 */
@Tag("slow")
class IdleComparisonTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final Duration SEVERAL_DIGESTS = Duration.ofMinutes(6);
    private static final Payload MEMBERS =
            InitialVoters.of(List.of("n1", "n2")).membership().encode();

    private long now;
    private Replica n1;
    private Replica n2;

    private final class Replica extends Journal {
        final GroupStateMachine state = new GroupStateMachine("g", this);
        final Queue<Payload> outbox = new ArrayDeque<>();
        final long key;
        final long hash;
        int digests;
        int sent;

        Replica(String id, long hash) {
            this.key = NodeKey.of(id);
            this.hash = hash;
            state.compareWithPeers(new DivergenceContext(
                    "g",
                    MusterConfig.read(Map.of("muster.node.id", id)::get, List.of())
                            .orThrow(),
                    (peer, payload) -> outbox.add(payload),
                    new EventHub(NodeEnvironment.REAL, ContainerContext.NONE),
                    new NodeMetrics(),
                    () -> now,
                    () -> {
                        long began = now;
                        return () -> now - began;
                    },
                    () -> 0,
                    ReplicaBuilds.none(),
                    null,
                    Runnable::run));
        }

        @Override
        public long digest() {
            now += 2 * SECOND;
            digests++;
            return hash;
        }

        void applyEntry(long index) {
            state.apply(List.of(new Entry(index, 1, EntryKind.CONFIG, MEMBERS)), () -> {});
        }

        void deliverTo(Replica peer) {
            while (!outbox.isEmpty()) {
                sent++;
                peer.state.detector().onMessage(key, outbox.remove());
            }
        }
    }

    @BeforeEach
    void startReplicasThatDiffer() {
        n1 = new Replica("n1", 1);
        n2 = new Replica("n2", 2);
        for (long index = 1; index <= 2; index++) {
            n1.applyEntry(index);
            n2.applyEntry(index);
        }
        run(Duration.ofSeconds(10), true);
        assertNotNull(n1.state.divergence());
    }

    /** Restarts n2 with the state of n1. It learns what a digest costs before it has replayed the last entry. */
    private void restartN2() {
        n2 = new Replica("n2", n1.hash);
        n2.applyEntry(1);
        run(Duration.ofSeconds(5), true);
        assertEquals(1, n2.sent);
        n2.applyEntry(2);
    }

    private void run(Duration time, boolean n2IsHeard) {
        long end = now + time.toNanos();
        while (now < end) {
            now += SECOND;
            n1.state.detector().tick(1);
            n2.state.detector().tick(1);
            n1.deliverTo(n2);
            if (n2IsHeard) {
                n2.deliverTo(n1);
            } else {
                n2.outbox.clear();
            }
        }
    }

    @Test
    void warningEndsAfterTheReplicaThatDifferedHasRestarted() {
        restartN2();
        run(SEVERAL_DIGESTS, true);
        assertNull(n1.state.divergence());
    }

    @Test
    void warningEndsAlthoughTheFirstEqualDigestWasLost() {
        restartN2();
        run(SEVERAL_DIGESTS, false);
        assertNotNull(n1.state.divergence());

        run(SEVERAL_DIGESTS, true);
        assertNull(n1.state.divergence());
    }

    @Test
    void replicasThatAgreeAgainSendNothingAndHashRarely() {
        restartN2();
        run(SEVERAL_DIGESTS.multipliedBy(2), true);
        int sent = n1.sent + n2.sent;
        int digests = n1.digests + n2.digests;

        run(Duration.ofMinutes(20), true);

        assertEquals(sent, n1.sent + n2.sent);
        assertEquals(digests + 2, n1.digests + n2.digests);
    }

    @Test
    void warningStaysWhileTheStatesDiffer() {
        run(SEVERAL_DIGESTS, true);
        assertNotNull(n1.state.divergence());
        assertNotNull(n2.state.divergence());
    }
}
