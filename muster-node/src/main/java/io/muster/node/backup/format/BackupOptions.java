package io.muster.node.backup.format;

import io.muster.MusterConfig;
import io.muster.config.StorageKeys;

/**
 * How one backup is written. A compression level of 0 means none.
 *
 * @param paused whether a cluster restored from it starts paused, even under the same name
 * @param backupId the id by which the cluster that writes it recognizes its own backups, or 0
 */
public record BackupOptions(String description, int compression, BackupKeys keys, boolean paused, long backupId) {
    private static final int DESCRIPTION_MAX = 1000;

    /**
     * Strips whitespace from both ends of the backup's description. The description appears in logs, so it is rejected
     * if it is too long or contains control characters.
     */
    public BackupOptions {
        description = description.strip();
        if (description.length() > DESCRIPTION_MAX || description.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the description of a backup must be one line of at most " + DESCRIPTION_MAX + " characters");
        }
    }

    /** Creates the options of a cluster that is not paused. */
    public BackupOptions(String description, int compression, BackupKeys keys) {
        this(description, compression, keys, false, 0);
    }

    /**
     * Returns the backup options from the configuration. Each call reads the file of encryption keys again, so a new
     * key takes effect without a restart of the node.
     */
    public static BackupOptions of(MusterConfig config, String description) {
        int level = config.get(StorageKeys.BACKUP_COMPRESSION);
        return new BackupOptions(description, level, BackupKeys.of(config));
    }

    public BackupOptions withSource(long id, boolean pausedCopy) {
        return new BackupOptions(description, compression, keys, pausedCopy, id);
    }

    boolean isPlain() {
        return description.isEmpty() && compression == 0 && keys.isEmpty();
    }
}
