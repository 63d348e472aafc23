package io.muster;

import io.muster.spi.NodeFactory;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * The description of a backup, which {@link Administration#backup} writes and {@link DataDirectory#restore} reads.
 *
 * @param time when the snapshots were complete, by the clock of the node
 * @param clusterName the {@code muster.cluster.name} of the source
 * @param nodeId the node that wrote the backup
 * @param groups the snapshot of each group
 * @param bytes the size of the backup
 * @param sha256 the checksum that ends the backup and covers all bytes before it, in hexadecimal
 */
public record Backup(Instant time, String clusterName, String nodeId, List<Part> groups, long bytes, String sha256) {
    /** Copies the list. */
    public Backup {
        groups = List.copyOf(groups);
    }

    /**
     * Checks a whole backup without restoring it, in constant memory.
     *
     * @param in the backup; read to its end and not closed
     * @return its description
     * @throws BackupException if it is damaged, truncated or unreadable
     */
    public static Backup verify(InputStream in) {
        return NodeFactory.installed().verify(in);
    }

    /**
     * Stores a backup from any source as {@link Administration#backup(Path, int, java.time.Duration)} does.
     *
     * @param directory a directory for the backups of one cluster; created if missing
     * @param keep how many backups remain, including the new one; at least 1
     * @param source writes the backup to the given stream
     * @return the new file
     * @throws BackupException if the backup fails; no older backup is deleted then
     */
    public static Path write(Path directory, int keep, Function<OutputStream, Backup> source) {
        return BackupFiles.write(directory, keep, source);
    }

    /** Returns a one-line description. */
    @Override
    public String toString() {
        return "backup of cluster " + clusterName + " by node " + nodeId + " at " + time + ": " + groups.size()
                + (groups.size() == 1 ? " group, " : " groups, ") + bytes + " bytes";
    }

    /**
     * The snapshot of one group.
     *
     * @param name the group name
     * @param id the group number in the log; negative for a group created at run time
     * @param index the index of the last entry that the snapshot includes
     * @param term the term of that entry
     * @param bytes the size of the snapshot
     */
    public record Part(String name, int id, long index, long term, long bytes) {}
}
