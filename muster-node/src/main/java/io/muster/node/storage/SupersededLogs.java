package io.muster.node.storage;

import io.muster.codes.NodeCodes;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.SegmentedLog;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Sets aside the stored groups that the other members have retired and begun again, before a node starts.
 *
 * <p>The copy is a data directory of its own, named {@code superseded-N}. It is durable before the log forgets the
 * group, so a crash can only leave a further copy.
 */
public record SupersededLogs(LogOpener opener, LogOwner owner, LogStore log, SnapshotStore snapshots) {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final String PREFIX = "superseded-";
    private static final int PAGE_BYTES = 1 << 20;

    /** Makes the next start set a group aside, because its successor has reached a term. The caller syncs the log. */
    public static void mark(LogStore log, int group, long successorTerm) {
        long commit = log.restored(group).hardState().commit();
        log.write(List.of(
                new Write.SaveHardState(group, 0, new HardState(Generation.firstTerm(successorTerm), 0, commit))));
    }

    /**
     * Sets aside each group that is marked, or that a peer has in a later generation.
     *
     * @param established the terms of the groups that have had a leader on a peer, by id
     */
    void setAside(Map<Integer, Long> established) {
        for (int group : log.groups()) {
            Restored found = log.restored(group);
            long successor = established.getOrDefault(group, 0L);
            if (Generation.isEstablished(found.terms().lastIndex())
                    && Generation.compare(successor, found.hardState().term()) > 0) {
                mark(log, group, successor);
                found = log.restored(group);
            }
            if (Generation.hasEnded(found)) {
                clear(group, found);
            }
        }
    }

    private void clear(int group, Restored found) {
        List<Integer> ended = endingWith(group);
        if (Generation.isEstablished(found.terms().lastIndex())) {
            String directory = copy(ended);
            LOG.log(
                    Level.WARNING,
                    NodeCodes.GROUP_SUPERSEDED + " the other members have retired group " + group
                            + ". This node has moved its state to "
                            + opener.directory().resolve(directory) + ". Delete that directory unless you need it");
        }
        ReplicaFloors.read(opener.device()).forget(group);
        // A crash may have left the snapshots of a log that is deleted.
        if (found.terms().lastIndex() > 0 || !snapshots.marks(group).isEmpty()) {
            ended.forEach(log::forget);
            log.write(List.of(new Write.SaveHardState(
                    group, 0, new HardState(found.hardState().term(), 0, 0))));
            log.force();
            // The snapshots go last, because a compacted log depends on them.
            ended.forEach(snapshots::forget);
        }
    }

    /** Returns the ids of the stored groups that end with a group. The catalog takes the created groups with it. */
    private List<Integer> endingWith(int group) {
        return Stream.concat(log.groups().stream(), snapshots.groups().stream())
                .distinct()
                .filter(id -> id == group || (id < 0 && group == GroupIds.CATALOG))
                .sorted()
                .toList();
    }

    private String copy(List<Integer> groups) {
        int number = 1;
        while (opener.device().exists(PREFIX + number + "/" + IdentityFile.NAME)) {
            number++;
        }
        LogDevice target = new Subdirectory(opener.device(), PREFIX + number);
        LogOptions options = opener.options();
        IdentityFile identity =
                IdentityFile.openOrCreate(target, owner, options.blockBytes(), opener.random(), opener.clock());
        try (LogStore entries = SegmentedLog.open(target, identity, options, opener.random(), opener.clock());
                SnapshotStore states = SnapshotStore.open(target, owner.clusterId(), SnapshotStore.CHUNK_BYTES_MAX)) {
            for (int group : groups) {
                copySnapshot(group, states);
                copyEntries(group, entries);
            }
            entries.force();
        }
        return PREFIX + number;
    }

    private void copySnapshot(int group, SnapshotStore target) {
        List<SnapshotMark> marks = snapshots.marks(group);
        if (marks.isEmpty()) {
            return;
        }
        try (SnapshotReader in = snapshots.read(group, marks.getFirst().last()).orElseThrow();
                SnapshotWriter out = target.write(group, marks.getFirst())) {
            in.transferTo(out);
            out.commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void copyEntries(int group, LogStore target) {
        Restored found = log.restored(group);
        if (found.terms().base().index() > 0) {
            target.write(List.of(new Write.CompactPrefix(group, 0, found.terms().base())));
        }
        long last = found.terms().lastIndex();
        for (long next = found.terms().base().index() + 1; next <= last; ) {
            List<Entry> page = log.read(group, next, last, PAGE_BYTES);
            target.write(List.of(new Write.Append(group, 0, page)));
            next = page.getLast().index() + 1;
        }
        HardState hard =
                new HardState(found.terms().last().term(), 0, found.hardState().commit());
        target.write(List.of(new Write.SaveHardState(group, 0, hard)));
    }
}
