package io.muster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A node of a {@link ToyGroup}, with durable state and with volatile state that a crash discards. */
final class ToyNode {
    /** A snapshot, whose state is the list of all entries that it covers. */
    record Saved(SnapshotMark mark, List<Entry> state) {}

    final long key;
    private final List<Entry> disk = new ArrayList<>();
    private final TermRuns terms = new TermRuns();
    private HardState hard = HardState.INITIAL;
    private final List<Write> unsynced = new ArrayList<>();

    @Nullable
    Saved saved;

    @Nullable
    Replica replica;

    Effects effects = new Effects();
    final List<Entry> applied = new ArrayList<>();
    int incarnation;
    /** Node key from which to fetch a snapshot, or 0. */
    long fetchFrom;

    ToyNode(long key) {
        this.key = key;
    }

    void start(ReplicaConfig config) {
        Saved found = saved;
        List<Entry> configs =
                disk.stream().filter(entry -> entry.kind() == EntryKind.CONFIG).toList();
        replica = new Replica(config, new Restored(hard, terms, configs, found == null ? null : found.mark), 0);
        effects = new Effects();
        applied.clear();
        if (found != null) {
            applied.addAll(found.state);
        }
        fetchFrom = 0;
        incarnation++;
    }

    /** Discards the volatile state and a random part of the unsynced writes. */
    void crash(SplittableRandom random) {
        replica = null;
        int kept = unsynced.isEmpty() ? 0 : random.nextInt(unsynced.size() + 1);
        unsynced.subList(0, kept).forEach(this::store);
        unsynced.clear();
    }

    void write(Write write) {
        unsynced.add(write);
    }

    /** Makes everything durable; returns the number of the last write, 0 if there was none. */
    long sync() {
        if (unsynced.isEmpty()) {
            return 0;
        }
        unsynced.forEach(this::store);
        long sequence = unsynced.getLast().sequence();
        unsynced.clear();
        return sequence;
    }

    private void store(Write write) {
        switch (write) {
            case Write.Append append -> {
                append.entries().forEach(entry -> terms.add(entry.index(), entry.term()));
                disk.addAll(append.entries());
            }
            case Write.SaveHardState save -> hard = save.state();
            case Write.TruncateSuffix cut -> {
                terms.truncateFrom(cut.from());
                disk.removeIf(entry -> entry.index() >= cut.from());
            }
            case Write.CompactPrefix compact -> {
                boolean same = terms.holds(compact.base());
                disk.removeIf(entry -> !same || entry.index() <= compact.base().index());
                terms.startAt(compact.base());
            }
        }
    }

    List<Entry> read(Effect.Fetch fetch) {
        return disk.stream()
                .filter(entry -> entry.index() >= fetch.from() && entry.index() <= fetch.to())
                .toList();
    }

    /** Takes a durable snapshot of the applied state. */
    SnapshotMark save(Membership initialMembers) {
        Payload members = initialMembers.encode();
        for (Entry entry : applied) {
            members = entry.kind() == EntryKind.CONFIG ? entry.payload() : members;
        }
        SnapshotMark mark = new SnapshotMark(applied.getLast().id(), members);
        saved = new Saved(mark, List.copyOf(applied));
        return mark;
    }
}
