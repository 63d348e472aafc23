package io.muster.node.state;

import io.muster.apply.entry.Envelope;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.release.ReleaseEntry;
import io.muster.spi.CommandHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a standby needs to replay the writes of the active release.
 *
 * @param seal the index at which the pending switch began
 * @param from the snapshot to begin with, or null if the entries begin at index 1
 * @param entries the entries to apply; those after the seal only tell which writes are voided
 * @param outcomes returns the recorded {@link WriteOutcome} at an index
 * @param changed the writes whose code may have changed
 * @param sameBuild whether the active release is this build on another version of Muster
 * @param migrates whether the outline of the active release shows a migration
 */
public record ReplayInput(
        long seal,
        @Nullable SnapshotMark from,
        List<Entry> entries,
        LongUnaryOperator outcomes,
        List<String> changed,
        boolean sameBuild,
        boolean migrates) {

    /** A bound that spares decoding the chunks of a base. */
    private static final int OPEN_BYTES_MAX = 64;

    /** Returns the name of each command in an entry. */
    public static List<String> writesOf(Entry entry, CommandHandler handler) {
        List<String> names = new ArrayList<>();
        for (byte[] command : Envelope.commands(entry.payload().toArray())) {
            try {
                names.add(handler.describe(command));
            } catch (RuntimeException e) {
                names.add("a malformed command");
            }
        }
        return names;
    }

    /** Returns whether the snapshot holds the state that a release made of its base when it opened at an index. */
    public boolean covers(long opened) {
        return from != null && from.last().index() >= opened;
    }

    /**
     * Returns whether this build would have to guess that state. Migrations, new fields and removed fields all
     * depend on the code that ran the switch. Only a new group's first release loads a base that it wrote itself.
     */
    public boolean crossesSwitch(long opened) {
        return !covers(opened)
                && !sameBuild
                && (!isFirstState(opened)
                        || migrates
                        || WriteOutcome.is(outcomes.applyAsLong(opened), WriteOutcome.MIGRATED));
    }

    private boolean isFirstState(long opened) {
        long began = from == null ? sealOpenedBy(entries.get((int) opened - 1)) : 0;
        return began != 0
                && entries.stream()
                        .limit(began)
                        .noneMatch(entry -> entry.kind() == EntryKind.COMMAND || sealOpenedBy(entry) != 0);
    }

    /** Returns the seal that an {@code Open} entry names, or 0 for any other entry. */
    static long sealOpenedBy(Entry entry) {
        return entry.kind() == EntryKind.SESSION
                        && entry.payload().size() <= OPEN_BYTES_MAX
                        && Envelope.isRelease(entry.payload())
                        && Envelope.decodeRelease(entry.payload()) instanceof ReleaseEntry.Open open
                ? open.seal()
                : 0;
    }
}
