package io.muster.testing.combined;

import io.muster.Administration;
import io.muster.MusterException;
import io.muster.inspect.Rewindable;
import io.muster.node.admin.Administrator;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Rewinds members to acknowledged writes. A member may refuse, but must not build another state. */
final class Rewinds {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private record Acknowledged(long index, Position state) {}

    private final CombinedRun run;
    private final Dice dice;
    private final List<Acknowledged> writes = new ArrayList<>();

    Rewinds(CombinedRun run, Dice dice) {
        this.run = run;
        this.dice = dice;
    }

    void onResult(long index, Position state) {
        writes.add(new Acknowledged(index, state));
    }

    /** Drops the writes of a cluster that is being replaced, because their indexes will name other entries. */
    void forget() {
        writes.clear();
    }

    /** Asks a random member for a rewind, or for a compaction, which must wait for the history. */
    void request() {
        List<String> members = run.cluster.holders().stream()
                .filter(id -> !run.cluster.isPaused(id) && !run.cluster.isStopping(id))
                .toList();
        if (members.isEmpty() || writes.isEmpty()) {
            return;
        }
        String id = dice.any(members);
        Acknowledged write = dice.any(writes);
        var _ = dice.oneIn(5)
                ? run.cluster.command(id, "compact", admin -> admin.compact(Cluster.GROUP, TIMEOUT), failure -> {})
                : run.cluster.command(id, "rewind to " + write.index, admin -> rewind(id, admin, write), this::onEnd);
    }

    private void onEnd(MusterException failure) {
        run.coverage.count(failure == null ? "rewinds" : "refused rewinds");
        // A node reports any exception of a rebuild as this refusal.
        if (failure != null && failure.getMessage().contains("the history cannot be used")) {
            run.timeline.fail("a rewind fails", failure.getMessage(), failure);
        }
    }

    private void rewind(String id, Administration admin, Acknowledged write) {
        Ledger copy = run.cluster.ledger(id).copyForRewind();
        Rewindable code = new Rewindable() {
            @Override
            public void withCopy(Consumer<CommandHandler> use) {
                use.accept(copy);
            }
        };
        boolean beforeSnapshot = write.index < run.cluster.status(id).snapshotIndex();
        run.coverage.observe(Mechanism.REWIND);
        Position rebuilt = ((Administrator) admin)
                .replicas()
                .history()
                .rewind(Cluster.GROUP, code, write.index, null, TIMEOUT, past -> copy.position());
        if (rebuilt.hash() != write.state.hash()) {
            run.timeline.fail(
                    "a rewind shows another state",
                    id + " has rebuilt " + rebuilt + " at index " + write.index + ", but the caller saw "
                            + write.state);
        }
        if (beforeSnapshot) {
            run.coverage.count("rewinds from retained files");
        }
    }
}
