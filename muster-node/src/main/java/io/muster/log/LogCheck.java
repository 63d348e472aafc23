package io.muster.log;

import io.muster.raft.Restored;
import io.muster.record.RecordFormat;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the identity file and log of a stopped node. {@link LogRecovery} determines whether the node could start and
 * stops at the first damage; {@link LogWalk} then reports any further damage.
 */
public final class LogCheck {
    /** The severity of a problem found in a data directory. */
    public enum Meaning {
        /** No data is lost, and the node handles the problem at its next start. */
        HARMLESS,
        /** Durable data is damaged or missing. */
        LOST,
        /**
         * The node cannot start because a file belongs to another node, was written by a newer version, or cannot be
         * read.
         */
        BLOCKED
    }

    /** A problem at an offset in a file, whose name is relative to the data directory. */
    public record Finding(Meaning meaning, String file, long offset, String what) {}

    /**
     * The location and header fields of a log record.
     *
     * @param file the segment's file name, relative to the data directory
     * @param bytes the size of the payload
     */
    public record Entry(String file, long offset, int group, String kind, long term, long index, int bytes) {}

    /** The maximum number of reported problems, since a disk can be damaged in millions of places. */
    private static final int FINDINGS_MAX = 1000;

    private final LogDevice device;
    private final List<Finding> findings = new ArrayList<>();
    private final Map<Integer, Long> bases = new TreeMap<>();
    private @Nullable LogIdentity identity;
    private @Nullable UUID cluster;

    /**
     * Creates a checker for the identity file and log in a data directory. The caller must hold the directory's lock.
     */
    public LogCheck(LogDevice device) {
        this.device = device;
    }

    /** Verifies the identity file and the log, and returns the problems found, at most 1,000. */
    public List<Finding> run() {
        if (!device.exists(IdentityFile.NAME) && SegmentFiles.names(device).isEmpty()) {
            return List.of(); // no node has ever run here, or its data were wiped
        }
        guarded(IdentityFile.NAME, this::readIdentity);
        LogIdentity known = identity;
        if (known != null) {
            guarded(SegmentFiles.DIRECTORY, () -> readLog(known));
        }
        if (findings.stream().anyMatch(finding -> finding.meaning() == Meaning.LOST)) {
            guarded(SegmentFiles.DIRECTORY, () -> new LogWalk(device, new Rest()).run(proven()));
        }
        return List.copyOf(findings);
    }

    /** Returns the cluster id that {@link #run} found, or empty if no readable file contains it. */
    public Optional<UUID> cluster() {
        return Optional.ofNullable(cluster);
    }

    /**
     * Returns the last compacted log index of each group, as found by {@link #run}. A group's state is lost unless it
     * has a snapshot that reaches that index.
     *
     * @return the indexes of the compacted groups; empty if the log is damaged
     */
    public Map<Integer, Long> bases() {
        return new TreeMap<>(bases);
    }

    /**
     * Passes the readable records of a locked data directory to a consumer, in write order. A payload is valid only
     * during the callback.
     *
     * @throws LogFailedException if a file is not a segment, or a newer version wrote it
     */
    public static void dumpPayloads(LogDevice device, BiConsumer<? super Entry, ByteBuffer> each) {
        LogWalk.Visitor records = new LogWalk.Visitor() {
            @Override
            public void batch(Segment segment, int offset, ByteBuffer payload) {
                int at = 0;
                int length = RecordFormat.validLength(payload);
                while (length > 0) {
                    int type = RecordFormat.type(payload, at);
                    if (type != LocalRecord.LINK && type != LocalRecord.CHECKPOINT) {
                        each.accept(
                                new Entry(
                                        segment.name(),
                                        (long) offset + Batch.HEADER + at,
                                        RecordFormat.group(payload, at),
                                        LocalRecord.nameOf(type),
                                        RecordFormat.term(payload, at),
                                        RecordFormat.index(payload, at),
                                        length - RecordFormat.HEADER),
                                payload.slice(at + RecordFormat.HEADER, length - RecordFormat.HEADER)
                                        .asReadOnlyBuffer());
                    }
                    at += length;
                    length = RecordFormat.validLength(payload.position(at));
                }
            }

            @Override
            public void damage(String file, long offset, String what) {
                // The verification reports damage.
            }
        };
        new LogWalk(device, records).run(0);
    }

    private void find(Meaning meaning, String file, long offset, String what) {
        boolean known = findings.stream()
                .anyMatch(other -> other.offset() == offset && other.file().equals(file));
        if (!known && findings.size() < FINDINGS_MAX) {
            findings.add(new Finding(meaning, file, offset, what));
        }
    }

    private void lost(String file, long offset, String what) {
        find(Meaning.LOST, file, offset, what);
    }

    private void harmless(String file, long offset, String what) {
        find(Meaning.HARMLESS, file, offset, what);
    }

    private void blocked(String file, long offset, String what) {
        find(Meaning.BLOCKED, file, offset, what);
    }

    private void guarded(String file, Runnable reading) {
        try {
            reading.run();
        } catch (LogDamagedException e) {
            lost(e.file(), e.offset(), e.what());
        } catch (LogFailedException e) {
            blocked(e.file(), e.offset(), String.valueOf(e.getMessage()));
        } catch (UncheckedIOException e) {
            blocked(file, 0, "I/O error: " + e.getMessage());
        }
    }

    private void readIdentity() {
        LogIdentity found = IdentityFile.peek(device).orElse(null);
        if (found == null) {
            String what = device.exists(IdentityFile.NAME) ? "damaged in both copies" : "missing";
            lost(IdentityFile.NAME, 0, "the identity is " + what + ", and this node may have voted");
            return;
        }
        identity = found;
        cluster = found.owner().clusterId();
        for (long at : IdentityFile.damagedSlots(device)) {
            harmless(IdentityFile.NAME, at, "one of two copies is damaged, and the other one is used");
        }
    }

    /**
     * Returns what an opened log would return for each group, but changes no file.
     *
     * @throws LogDamagedException if acknowledged data is damaged
     */
    public static Map<Integer, Restored> restored(LogDevice device, LogIdentity known) {
        Groups groups = inspect(device, known).groups();
        Map<Integer, Restored> all = new TreeMap<>();
        groups.ids()
                .forEach(id -> all.put(
                        id, Objects.requireNonNull(groups.find(id)).state.restored()));
        return all;
    }

    private static LogRecovery.Inspected inspect(LogDevice device, LogIdentity known) {
        // An inspection creates no segment, so the random source and the clock are unused.
        SegmentFiles files = new SegmentFiles(device, known, new SplittableRandom(0), () -> Instant.EPOCH);
        return new LogRecovery(files, known, LogOptions.SEGMENT_BYTES_MIN).inspect();
    }

    private void readLog(LogIdentity known) {
        LogRecovery.Inspected log = inspect(device, known);
        if (!log.torn().isEmpty()) {
            String what = "the remains of an unfinished write that was never acknowledged";
            harmless(log.torn(), log.tornAt(), what);
        }
        for (Segment segment : log.damagedFooters()) {
            String what = "the footer is damaged, and the next start reads the segment instead";
            harmless(segment.name(), segment.header().limit(), what);
        }
        bases.putAll(log.groups().bases());
    }

    private long proven() {
        return identity == null ? 0 : identity.cleanBatchSeq();
    }

    /** Collects further damage in the log, because the recovery check stops at the first damage that it finds. */
    private final class Rest implements LogWalk.Visitor {
        @Override
        public void batch(Segment segment, int offset, ByteBuffer payload) {
            cluster = cluster == null ? segment.header().clusterId() : cluster;
        }

        @Override
        public void damage(String file, long offset, String what) {
            lost(file, offset, what);
        }
    }
}
