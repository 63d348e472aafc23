package io.muster.testing.sim;

import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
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
        if (!seen.contains(group) && node.world().checks(group)) {
            seen.add(group);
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
            if (!node.world().checks(write.group())) {
                continue;
            }
            SimReplica replica = node.replica(write.group());
            if (!replica.stepping() && !writes.equals(given)) {
                // The bootstrap configuration is written without a replica step.
                replica.journal().issue(write);
            }
            if (write instanceof Write.CompactPrefix) {
                node.pass(Failpoint.COMPACT_LOG);
            }
            written.put(write.group(), write.sequence());
        }
        given = writes;
        log.write(writes);
    }

    @Override
    public void forget(int group) {
        // Record this first, because the node may crash during the operation.
        if (group < 0) {
            node.replica(group).forgotten();
        } else if (node.world().checks(group)) {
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
