package io.muster.node.backup.format;

import io.muster.MusterConfig;
import io.muster.config.StorageKeys;

/**
 * How one backup is written. A compression level of 0 means none.
 *
 * @param backupId the id by which the cluster that writes it recognizes its own backups, or 0
 */
public record BackupOptions(String description, int compression, BackupKeys keys, long backupId) {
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

    /** Creates the options of a backup without a backup id. */
    public BackupOptions(String description, int compression, BackupKeys keys) {
        this(description, compression, keys, 0);
    }

    /**
     * Returns the backup options from the configuration. Each call reads the file of encryption keys again, so a new
     * key takes effect without a restart of the node.
     */
    public static BackupOptions of(MusterConfig config, String description) {
        int level = config.get(StorageKeys.BACKUP_COMPRESSION);
        return new BackupOptions(description, level, BackupKeys.of(config));
    }

    public BackupOptions withBackupId(long id) {
        return new BackupOptions(description, compression, keys, id);
    }

    boolean isPlain() {
        return description.isEmpty() && compression == 0 && keys.isEmpty();
    }
}
