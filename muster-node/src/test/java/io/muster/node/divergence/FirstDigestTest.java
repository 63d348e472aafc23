package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.muster.ApplyContext;
import io.muster.MusterConfig;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.node.events.EventHub;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A state of mutable values, whose digest makes calls wait, in virtual time. */
class FirstDigestTest implements ComparedState {
    private final Table table = new Table();
    private final CommandHandler handler = TypedStateMachine.of(table);
    private final NodeMetrics metrics = new NodeMetrics();
    private long now;
    private long index;

    private final CheckpointHistory history = new CheckpointHistory(
            new DivergenceContext(
                    "g",
                    MusterConfig.read(Map.of("muster.node.id", "n1")::get, List.of())
                            .orThrow(),
                    (peer, payload) -> {},
                    new EventHub(NodeEnvironment.REAL, ContainerContext.NONE),
                    metrics,
                    () -> now,
                    () -> {
                        long began = now;
                        return () -> now - began;
                    },
                    () -> 0,
                    ReplicaBuilds.none(),
                    null,
                    Runnable::run),
            this);

    static final class Row {
        int value;
    }

    static final class Table implements StateMachine<Integer, Void> {
        final List<Row> rows = new ArrayList<>();
        final List<String> documents = new ArrayList<>();
        final List<byte[]> images = new ArrayList<>();
        final byte[] cheap = new byte[300_000];

        @Override
        public Void apply(Integer count, ApplyContext context) {
            while (rows.size() < count) {
                rows.add(new Row());
            }
            return null;
        }
    }

    private void grow() {
        table.images.addAll(Collections.nCopies(250, new byte[1_000_000]));
    }

    /** Records one write a second for five seconds, and returns the number of digests. */
    private int digestsDuringWrites() {
        int digests = 0;
        for (int i = 0; i < 5; i++) {
            now += 1_000_000_000L;
            digests += history.add(1, 1, "apply", ++index * 1_000, true)
                                    .checkpoint()
                                    .state()
                            == null
                    ? 0
                    : 1;
        }
        return digests;
    }

    @Test
    void aStateThatHasGrownLargeIsHashedDuringWritesOnlyOnceThatHasProvedCheap() {
        table.apply(1_000, null);
        assertEquals(5, digestsDuringWrites());
        grow();
        assertEquals(0, digestsDuringWrites());

        now += 1_000_000_000L;
        index++;
        history.add(1, 1, "apply", index * 1_000, true);
        assertNotNull(history.takeIdle(false).checkpoint().state());
        assertEquals(5, digestsDuringWrites());
    }

    @Test
    void aStateOfModerateSizeIsHashedWithoutATurn() {
        table.apply(250_000, null);
        assertFalse(history.size().takesTurns());
    }

    @Test
    void aKnownDifferenceDoesNotMakeAServingReplicaHashALargeState() {
        grow();
        history.pace(1, true);
        assertEquals(0, digestsDuringWrites());
    }

    @Test
    void aFewLongValuesCountByTheirBytes() {
        table.documents.addAll(Collections.nCopies(30, "x".repeat(100_000)));
        assertEquals(ComparisonRounds.Size.BACKGROUND, history.size());
        grow();
        assertEquals(0, digestsDuringWrites());
        assertEquals(ComparisonRounds.Size.LARGE, history.size());
    }

    @Test
    void mutableRowsAreHashedFromACopyThatIsThenReleased() {
        table.apply(100_000, null);
        assertEquals(ComparisonRounds.Size.BACKGROUND, history.size());
        assertEquals(0, digestsDuringWrites());
        assertEquals(
                handler.comparedDigest(), history.takeFinished().checkpoint().state());
        assertEquals(0, metrics.copyBudget().used());
    }

    @Override
    public CommandHandler handler() {
        return handler;
    }

    @Override
    public Payload members() {
        return Payload.EMPTY;
    }

    @Override
    public long lastIndex() {
        return index;
    }
}
