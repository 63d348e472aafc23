package io.muster.log;

import io.muster.raft.Entry;
import io.muster.raft.HardState;
import io.muster.raft.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A data directory after a run, with the expected state after each write and the location of each batch.
 *
 * @param device the files
 * @param states the content of groups 1 to 4 after 0, 1, 2 and more writes
 * @param ends number of the last batch of each of these
 * @param batches all batches in all files
 */
record LogImage(ImageDevice device, List<LogModel> states, List<Long> ends, List<Placed> batches) {
    /** A batch and its location. */
    record Placed(String file, int offset, Batch batch) {}

    /** Returns the image of some synced writes, followed by a clean stop or a crash. */
    static LogImage of(int units, int payloadBytes, boolean clean) {
        return of(units, payloadBytes, clean, false);
    }

    /** Returns an image whose log is optionally compacted during the run. */
    static LogImage of(int units, int payloadBytes, boolean clean, boolean compacted) {
        return of(units, payloadBytes, clean, compacted ? Kind.COMPACTED : Kind.PLAIN);
    }

    /** Returns an image whose entries are committed, so that startup can use most footers. */
    static LogImage sealed(int units, int payloadBytes, boolean clean) {
        return of(units, payloadBytes, clean, Kind.SEALED);
    }

    private enum Kind {
        PLAIN,
        COMPACTED,
        SEALED
    }

    private static LogImage of(int units, int payloadBytes, boolean clean, Kind kind) {
        ImageDevice device = new ImageDevice();
        List<LogModel> states = new ArrayList<>();
        List<Long> ends = new ArrayList<>();
        SegmentedLog log = open(device);
        LogModel model = new LogModel();
        states.add(new LogModel(model));
        ends.add(lastBatch(device));
        for (int i = 1; i <= units; i++) {
            List<Write> unit = unit(i, model, payloadBytes);
            if (kind != Kind.PLAIN && i % 4 == 0) {
                List<Entry> entries = model.of(1).entries();
                Entry settled = entries.get(entries.size() - 2); // the last one may be cut off again
                unit.addFirst(
                        kind == Kind.COMPACTED
                                ? new Write.CompactPrefix(1, i, settled.id())
                                : new Write.SaveHardState(1, i, new HardState(i, 0, settled.index())));
            }
            log.write(unit);
            log.force();
            if (kind != Kind.PLAIN) {
                log.prepare();
            }
            states.add(new LogModel(model.apply(unit)));
            ends.add(lastBatch(device));
        }
        if (clean) {
            log.close();
        }
        return new LogImage(device, states, ends, batches(device));
    }

    private static List<Write> unit(int number, LogModel model, int payloadBytes) {
        long first = model.of(1).last() + 1;
        List<Write> unit = new ArrayList<>();
        if (number % 5 == 4) {
            unit.add(new Write.TruncateSuffix(1, number, first - 1, number));
            first--;
        }
        unit.add(new Write.Append(1, number, Logs.entries(first, first + 1, number, payloadBytes)));
        unit.add(Logs.vote(2, number, number, 7));
        return unit;
    }

    static SegmentedLog open(ImageDevice device) {
        return Logs.open(device, Logs.SMALL, new SplittableRandom(device.files.size()));
    }

    private static long lastBatch(ImageDevice device) {
        return batches(device).stream()
                .mapToLong(placed -> placed.batch.batchSeq())
                .max()
                .orElse(0);
    }

    /** Finds all valid batch headers in all segment files. */
    static List<Placed> batches(ImageDevice device) {
        List<Placed> found = new ArrayList<>();
        for (String plain : device.list(SegmentFiles.DIRECTORY)) {
            String name = SegmentFiles.DIRECTORY + "/" + plain;
            ByteBuffer bytes = ByteBuffer.wrap(device.files.getOrDefault(name, new byte[0]));
            SegmentHeader header = SegmentHeader.decode(bytes, name);
            for (int at = SegmentHeader.BYTES; header != null && at + Batch.HEADER <= bytes.limit(); at += 512) {
                Batch batch = Batch.read(bytes, at, header, at);
                if (batch != null) {
                    found.add(new Placed(name, at, batch));
                }
            }
        }
        return found;
    }
}
