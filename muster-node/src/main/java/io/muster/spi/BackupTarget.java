package io.muster.spi;

import io.muster.Backup;
import java.nio.file.Path;

/**
 * Copies scheduled backups to another place, such as an object store. Provide it on every node, as a CDI bean or with
 * {@code Services.addBackupTarget}.
 */
@FunctionalInterface
public interface BackupTarget {
    /**
     * Stores a backup, and returns when it is durable. The target deletes its own old backups.
     *
     * <p>Each call has its own thread, which is interrupted after {@code muster.backup.target-timeout} or when the
     * node stops. The node makes no further call until this one has returned.
     *
     * @param file the complete backup in {@code muster.backup.directory}; it must not be changed. The names of these
     *     files sort by time
     * @param backup its description
     * @throws Exception if the backup is not stored. The scheduled run then fails, and the file remains
     */
    void store(Path file, Backup backup) throws Exception;
}
