package io.muster.testing.sim;

import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.HardState;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import io.muster.testing.checker.Ledger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * A decorator of the production log. It compares the recovered state with what was durable, and reports durable writes
 * to the checkers' journals.
 */
final class SimLog implements LogStore {
    private final SimNode node;
    private final LogStore log;
    private final TreeMap<Integer, Long> written = new TreeMap<>();
    private final List<Integer> seen = new ArrayList<>();
    // The batch most recently passed to write. A node retries a batch if the disk was full. This field
    // identifies such a retry, so that the writes are not recorded twice.
    private List<Write> given = List.of();

    SimLog(SimNode node, LogStore log) {
        this.node = node;
        this.log = log;
    }

    @Override
    public Restored restored(int group) {
        Restored restored = log.restored(group);
        if (!seen.contains(group)) {
            seen.add(group);
            boolean empty = restored.terms().lastIndex() == 0;
            if (node.enterGeneration(
                            group,
                            empty
                                    ? restored.hardState().term()
                                    : restored.terms().last().term())
                    && empty) {
                node.replica(group).beginEmpty(restored.hardState());
            }
            Ledger found = new Ledger();
            found.startAt(
                    restored.terms().base(),
                    node.replica(group).group().committed().log());
            long last = restored.terms().lastIndex();
            while (found.last() < last) {
                for (Entry entry : log.read(group, found.last() + 1, last, Long.MAX_VALUE)) {
                    found.add(entry);
                }
            }
            // The node would mistake an exception here for a log failure.
            node.guarded(() -> node.replica(group).recovered(found, restored));
        }
        return restored;
    }

    @Override
    public void write(List<Write> writes) {
        for (Write write : writes) {
            if (!node.replica(write.group()).stepping() && !writes.equals(given)) {
                followGeneration(write);
            }
            SimReplica replica = node.replica(write.group());
            if ((!replica.stepping() || write.sequence() == 0) && !writes.equals(given)) {
                // The bootstrap configuration and the mark of a superseded log are written without a replica step.
                replica.journal().issue(write);
            }
            if (write instanceof Write.CompactPrefix) {
                node.pass(Failpoint.COMPACT_LOG);
            }
            written.merge(write.group(), write.sequence(), Math::max);
        }
        given = writes;
        log.write(writes);
    }

    /** Lets the checkers follow a write with which the node, and not its replica, enters a generation. */
    private void followGeneration(Write write) {
        if (write instanceof Write.Append append
                && append.entries().getFirst().index() == 1
                && append.entries().getFirst().term() > 1) {
            long term = append.entries().getFirst().term();
            node.world().begins(write.group(), term);
            node.enterGeneration(write.group(), term);
            node.replica(write.group()).beginEmpty(HardState.INITIAL);
        } else if (write instanceof Write.SaveHardState save
                && node.replica(write.group()).journal().issued().last() == 0
                && node.enterGeneration(write.group(), save.state().term())) {
            node.replica(write.group()).beginEmpty(HardState.INITIAL);
        }
    }

    @Override
    public void forget(int group) {
        // Record this first, because the node may crash during the operation.
        if (group < 0) {
            node.replica(group).forgotten();
        } else {
            node.replica(group).dropped();
        }
        log.forget(group);
    }

    @Override
    public void force() {
        log.force();
        node.count("forces");
        node.guarded(() -> {
            demandUnbroken();
            written.forEach((group, sequence) -> node.replica(group).forced(sequence));
        });
        written.clear();
    }

    /**
     * Throws {@link InvariantViolation} if an fsync has failed or a log write was cut short. The disk cannot be trusted
     * after such a failure, so the node should have stopped using the log.
     */
    private void demandUnbroken() {
        String broken = node.disk().broken();
        if (broken != null) {
            throw new InvariantViolation(
                    "F6",
                    node.name() + " continued after a disk failure, although durability is no longer guaranteed: "
                            + broken);
        }
    }

    @Override
    public List<Entry> read(int group, long from, long to, long maxBytes) {
        return log.read(group, from, to, maxBytes);
    }

    @Override
    public Optional<List<Entry>> tryRead(int group, long from, long to, long maxBytes) {
        return log.tryRead(group, from, to, maxBytes);
    }

    @Override
    public SortedSet<Integer> groups() {
        return log.groups();
    }

    @Override
    public long span(int group) {
        return log.span(group);
    }

    @Override
    public void mark() {
        log.mark();
        node.guarded(this::demandUnbroken);
    }

    @Override
    public boolean low() {
        return log.low();
    }

    @Override
    public boolean beginErasure() {
        return log.beginErasure();
    }

    @Override
    public boolean finishErasure() {
        return log.finishErasure();
    }

    @Override
    public void prepare() {
        log.prepare();
    }

    @Override
    public LogStats stats() {
        return log.stats();
    }

    @Override
    public void close() {
        log.close();
    }
}
