package io.muster.testing.storage;

import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.util.List;
import java.util.SortedSet;

/** Delegates to a correct log. Subclasses add a defect. */
class Relay implements LogStore {
    private final LogStore good;

    Relay(LogStore good) {
        this.good = good;
    }

    @Override
    public Restored restored(int group) {
        return good.restored(group);
    }

    @Override
    public void write(List<Write> unit) {
        good.write(unit);
    }

    @Override
    public void forget(int group) {
        good.forget(group);
    }

    @Override
    public void force() {
        good.force();
    }

    @Override
    public List<Entry> read(int group, long from, long to, long maxBytes) {
        return good.read(group, from, to, maxBytes);
    }

    @Override
    public SortedSet<Integer> groups() {
        return good.groups();
    }

    @Override
    public long span(int group) {
        return good.span(group);
    }

    @Override
    public void mark() {
        good.mark();
    }

    @Override
    public boolean low() {
        return good.low();
    }

    @Override
    public void prepare() {
        good.prepare();
    }

    @Override
    public LogStats stats() {
        return good.stats();
    }

    @Override
    public void close() {
        good.close();
    }
}
