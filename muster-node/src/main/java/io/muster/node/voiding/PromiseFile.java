package io.muster.node.voiding;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.log.ChecksumLayout;
import io.muster.log.LogDevice;
import io.muster.log.NoSpaceException;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.EntryId;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file in which a node keeps its promises never to make a write visible, and the write at which each group has
 * failed.
 *
 * <p>A failure note tells the next process that this one did not apply the write, although the write is in the log. The
 * note is erased before the write becomes visible. The file is a checksum followed by MessagePack values: group, index,
 * term and kind of each note. Thread-safe.
 */
final class PromiseFile {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int FAILED = 0;
    private static final int PROMISED = 1;
    private static final int OVERDUE = 2;
    private static final String NAME = "promises";

    private static final int BYTES_MAX = 16 << 20;

    /**
     * A write that this node has promised never to run or, if {@code promised} is false, one at which it has failed.
     *
     * @param overdue whether the failed write has reached its time limit
     */
    record Note(int group, EntryId write, boolean promised, boolean overdue) {
        Note(int group, EntryId write, boolean promised) {
            this(group, write, promised, false);
        }
    }

    private final LogDevice files;
    private final List<Note> found = new ArrayList<>();
    private List<Note> stored;
    // Whether a failed replacement may have changed the file.
    private boolean uncertain;

    PromiseFile(LogDevice files) {
        this.files = files;
        if (files.exists(NAME)) {
            read();
        }
        stored = List.copyOf(found);
    }

    private void read() {
        byte[] content = ChecksumLayout.FIRST.read(files, NAME, BYTES_MAX);
        if (content == null) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.LOG_DAMAGED + " the file " + NAME + " is damaged: voided writes are tried again");
            return;
        }
        Unpacker in = new Unpacker(content);
        while (in.remaining() > 0) {
            int group = in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
            EntryId write = new EntryId(in.integer(), in.integer());
            long kind = in.integer();
            found.add(new Note(group, write, kind == PROMISED, kind == OVERDUE));
        }
    }

    /** Returns the notes of a group that earlier processes have left. */
    List<Note> atStart(int group) {
        return found.stream().filter(each -> each.group == group).toList();
    }

    /**
     * Stores a note. Drops the group's failure note, and its promises up to {@code snapshotIndex}.
     *
     * @throws UncheckedIOException if the note is not durable
     */
    synchronized void add(Note added, long snapshotIndex) {
        if (!stored.contains(new Note(added.group, added.write, true))) {
            Stream<Note> kept = stored.stream()
                    .filter(each -> each.group != added.group || (each.promised && each.write.index() > snapshotIndex));
            store(Stream.concat(kept, Stream.of(added)).toList());
        }
    }

    /** Erases a group's failure note, because the failed write is about to become visible. */
    synchronized void eraseFailure(int group) {
        store(stored.stream()
                .filter(each -> each.group != group || each.promised)
                .toList());
    }

    private void store(List<Note> notes) {
        if (notes.equals(stored) && !uncertain) {
            return;
        }
        Packer out = new Packer();
        for (Note each : notes) {
            out.integer(each.group);
            out.integer(each.write.index());
            out.integer(each.write.term());
            out.integer(each.promised ? PROMISED : each.overdue ? OVERDUE : FAILED);
        }
        try {
            ChecksumLayout.FIRST.replace(files, NAME, out.toByteArray());
        } catch (UncheckedIOException e) {
            uncertain |= !(e instanceof NoSpaceException);
            throw e;
        }
        uncertain = false;
        stored = notes;
    }
}
