package io.muster.apply;

import io.muster.apply.entry.VoidEntry;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open void decisions of a {@link ReplicatedState}. A decision is open from its first voided write until its own
 * log entry. Snapshots include them, which distinguishes a state that has skipped a voided write from one that has run
 * it.
 */
final class OpenVoids {

    private List<VoidDecision> open = List.of();

    /**
     * Adds the decision whose first voided write is {@code entry}, if any, and drops the decisions whose own entry has
     * been reached.
     */
    void advance(Entry entry, @Nullable VoidDecision beginning) {
        if (beginning != null || !open.isEmpty()) {
            open = Stream.concat(open.stream(), Stream.ofNullable(beginning))
                    .filter(each -> each.at().index() > entry.index())
                    .toList();
        }
    }

    /**
     * Checks that the state has not run the write which an entry voids.
     *
     * @throws WriteFailedException if it has
     */
    void requireSkipped(Entry entry, ReleaseTracker releases) {
        VoidDecision decision = VoidDecision.of(entry);
        long first = decision == null ? 0 : decision.content().first();
        if (decision != null
                && releases.runsActiveRelease()
                && releases.ledger().opened() < first
                && !open.contains(decision)) {
            throw new WriteFailedException(
                    entry.index(),
                    "this replica has run the write at index " + first + ", which is voided",
                    decision,
                    null);
        }
    }

    /** Returns why an entry is voided, or null if it is not. */
    @Nullable
    String reason(Entry entry) {
        for (int i = 0; i < open.size(); i++) {
            if (open.get(i).voids(entry)) {
                return open.get(i).content().reason();
            }
        }
        return null;
    }

    void clear() {
        open = List.of();
    }

    /** Captures the writer of the snapshot's "voids" section, or returns null if no decision is open. */
    @Nullable
    Consumer<Packer> freeze() {
        List<VoidDecision> frozen = open;
        return frozen.isEmpty()
                ? null
                : out -> {
                    out.integer(frozen.size());
                    for (VoidDecision each : frozen) {
                        out.integer(each.at().index());
                        out.integer(each.at().term());
                        each.content().write(out);
                    }
                };
    }

    void read(Unpacker in) {
        List<VoidDecision> found = new ArrayList<>();
        for (long left = in.integer(); left > 0; left--) {
            found.add(new VoidDecision(new EntryId(in.integer(), in.integer()), VoidEntry.read(in)));
        }
        open = found;
    }
}
