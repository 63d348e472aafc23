package io.muster.snapshot;

/**
 * The length and checksum that identify a snapshot's bytes. If they match for two nodes' snapshots of the same entry,
 * the bytes are the same, so a download can resume from either node.
 *
 * @param bytes the length in bytes
 * @param checksum the CRC32C of all bytes
 */
public record SnapshotContent(long bytes, int checksum) {
    /** Checks that the length is not negative. */
    public SnapshotContent {
        if (bytes < 0) {
            throw new IllegalArgumentException("snapshot of " + bytes + " bytes");
        }
    }

    @Override
    public String toString() {
        return String.format("%d bytes with checksum %08x", bytes, checksum);
    }
}
