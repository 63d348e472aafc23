package io.muster.testing.process.nemesis;

import io.muster.testing.process.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Raw access to the newest log segment of a stopped node. */
final class SegmentBytes {
    private static final int HEADER_BYTES = 4096;

    private final Path file;
    private final byte[] bytes;

    private SegmentBytes(Path file, byte[] bytes) {
        this.file = file;
        this.bytes = bytes;
    }

    /**
     * Reads the node's newest log segment file that contains records. Files that hold at most a header, such as
     * preallocated ones, are skipped.
     */
    static SegmentBytes newest(NodeProcess node) {
        try (Stream<Path> files = Files.list(node.data().resolve("log"))) {
            List<Path> segments = files.filter(file -> file.toString().endsWith(".seg"))
                    .sorted()
                    .toList();
            for (Path file : segments.reversed()) {
                SegmentBytes segment = new SegmentBytes(file, Files.readAllBytes(file));
                if (segment.end() > HEADER_BYTES) {
                    return segment;
                }
            }
            throw new AssertionError("node " + node.id() + " has written nothing into " + segments);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the log of node " + node.id(), e);
        }
    }

    private int end() {
        int end = bytes.length;
        while (end > HEADER_BYTES && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    Path file() {
        return file;
    }

    /**
     * Returns the offset of a non-zero byte in this log segment. {@code part} says roughly where: 0 is the start of the
     * written records and 1 is their end.
     */
    int used(double part) {
        int end = end();
        int at = HEADER_BYTES + (int) ((end - 1 - HEADER_BYTES) * part);
        while (bytes[at] == 0) {
            at++;
        }
        return at;
    }

    /** Returns whether the directory contains an identical copy of this segment. */
    boolean isIn(Path directory) {
        Path other = directory.resolve(file.getFileName());
        try {
            return Files.exists(other) && Arrays.equals(bytes, Files.readAllBytes(other));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + other, e);
        }
    }

    /** Flips one bit, both in memory and in the file. */
    void flip(int offset, int bit) {
        bytes[offset] ^= (byte) (1 << bit);
        try {
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
