package io.muster.node.backup.format;

import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.config.StorageKeys;
import io.muster.platform.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The keys of encrypted backups. The first key encrypts new backups; all keys are tried for decryption. */
public final class BackupKeys {
    /** Decrypts no backup. */
    public static final BackupKeys NONE = new BackupKeys(List.of());

    static final String KEY = StorageKeys.BACKUP_KEY_FILE.name();
    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final String HMAC = "HmacSHA256";

    private final List<String> secrets;

    private BackupKeys(List<String> secrets) {
        this.secrets = secrets;
    }

    public static BackupKeys of(MusterConfig config) {
        return config.get(StorageKeys.BACKUP_KEY_FILE).map(BackupKeys::read).orElse(NONE);
    }

    /**
     * Reads the backup encryption keys from a file that has one key per line. The keys are secret, so error messages
     * never include them.
     */
    public static BackupKeys read(Path file) {
        if (!Files.isRegularFile(file)) {
            // Do not quote the path: the user may have given the secret key in place of its file name.
            throw refused("does not exist: give the path of a file, not its content");
        }
        try (InputStream in = Files.newInputStream(file)) {
            List<String> lines = TextFiles.decodeList(in.readNBytes(FILE_BYTES_MAX))
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
            if (in.read() >= 0 || lines.isEmpty() || !lines.stream().allMatch(line -> line.matches("[!-~]{32,}"))) {
                throw refused(file + " needs a key of at least 32 ASCII characters on each line, and at most 64 KiB:"
                        + " create one with 'openssl rand -hex 32'");
            }
            return new BackupKeys(lines);
        } catch (IllegalArgumentException e) {
            throw refused(file + " needs a key of at least 32 ASCII characters on each line, but " + e.getMessage());
        } catch (IOException e) {
            throw refused("cannot be read (" + e + "): check its permissions");
        }
    }

    private static BackupException refused(String why) {
        return new BackupException(
                BackupException.Reason.REFUSED, "the key file for backups (" + KEY + ") " + why, null);
    }

    boolean isEmpty() {
        return secrets.isEmpty();
    }

    /**
     * Derives one AES key from each configured key and the manifest (the header) of a backup. The manifest contains a
     * salt, so each backup has its own keys. A backup with an altered manifest cannot be decrypted.
     */
    List<SecretKeySpec> derive(byte[] manifest) {
        List<SecretKeySpec> keys = new ArrayList<>();
        try {
            Mac mac = Mac.getInstance(HMAC);
            for (String secret : secrets) {
                mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.US_ASCII), HMAC));
                keys.add(new SecretKeySpec(mac.doFinal(manifest), "AES"));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must have " + HMAC, e);
        }
        return keys;
    }
}
