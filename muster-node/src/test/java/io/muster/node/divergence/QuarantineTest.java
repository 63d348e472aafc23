package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.NotReadyException;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QuarantineTest {
    private static final long N2 = NodeKey.of("n2");
    private static final long N3 = NodeKey.of("n3");

    private final GroupStateMachine state = new GroupStateMachine("g", new Journal());
    private final AtomicLong clock = new AtomicLong();

    private DivergenceDetector detectorAtTheFirstCheckpoint() {
        MusterConfig config = MusterConfig.read(Map.of("muster.node.id", "n1")::get, List.of())
                .orThrow();
        state.compareWithPeers(new DivergenceContext(
                "g",
                config,
                (peer, payload) -> {},
                new EventHub(NodeEnvironment.REAL, ContainerContext.NONE),
                new NodeMetrics(),
                clock::get,
                () -> () -> 0,
                () -> 0,
                ReplicaBuilds.none(),
                null,
                Runnable::run));
        return detectorAt(1);
    }

    private DivergenceDetector detectorAt(long index) {
        Payload members =
                InitialVoters.of(List.of("n1", "n2", "n3")).membership().encode();
        state.apply(List.of(new Entry(index, 1, EntryKind.CONFIG, members)), () -> {});
        DivergenceDetector detector = state.detector();
        clock.addAndGet(5_000_000_000L);
        detector.tick(1);
        detector.tick(1);
        return detector;
    }

    private static Payload report(long release) {
        return new PeerMessage.Report(release, new Checkpoint(1, 0, 0, 42L, null, null), 0, List.of()).encode();
    }

    @Test
    void aReplicaRefusesReadsOnceItsStateDiffersFromThatOfTheMajority() {
        DivergenceDetector detector = detectorAtTheFirstCheckpoint();
        detector.onMessage(N2, report(0));
        assertEquals("served", state.read(() -> "served", 0));
        detector.onMessage(N3, report(0));
        NotReadyException refusal = assertThrows(NotReadyException.class, () -> state.read(() -> "served", 0));
        assertTrue(refusal.getMessage().contains("MUSTER-0608"), refusal::getMessage);
    }

    private static Payload agreementAt(long index) {
        return new PeerMessage.Report(0, new Checkpoint(index, 0, 0, new Journal().digest(), null, null), 0, List.of())
                .encode();
    }

    @Test
    void laggingPeerThatRepeatsItsCheckpointDoesNotRenewADifferenceThatHasEnded() {
        DivergenceDetector detector = detectorAtTheFirstCheckpoint();
        detector.onMessage(N2, agreementAt(1));
        detector.onMessage(N3, report(0));
        assertTrue(state.divergence().startsWith("MUSTER-0608"));
        detectorAt(2).onMessage(N3, agreementAt(2));
        assertNull(state.divergence());

        detector.onMessage(N2, agreementAt(1));

        assertNull(state.divergence());
    }

    @Test
    void divergenceDetectorIgnoresMalformedMessagesAndHashesFromOtherReleases() {
        DivergenceDetector detector = detectorAtTheFirstCheckpoint();
        detector.onMessage(N2, report(7));
        detector.onMessage(N3, report(7));
        detector.onMessage(N3, Payload.wrap(new byte[] {(byte) 0x93, 1}));
        assertNull(state.divergence());
    }

    @Test
    void replicaWithADifferentCommandResultButTheSameStateWarnsAndKeepsServing() {
        DivergenceDetector detector = detectorAtTheFirstCheckpoint();
        Payload report = new PeerMessage.Report(
                        0, new Checkpoint(1, 0, 9, new Journal().digest(), Payload.EMPTY, null), 0, List.of())
                .encode();
        detector.onMessage(N2, report);
        detector.onMessage(N3, report);
        assertTrue(state.divergence().startsWith("MUSTER-0608"));
        assertEquals("served", state.read(() -> "served", 0));
    }
}
