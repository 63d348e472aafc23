package io.muster.node.backup.format;

import io.muster.Backup;
import io.muster.MusterConfig;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** The beginning of a backup, which is never compressed or encrypted. See {@link BackupFormat} for its layout. */
public record BackupManifest(
        int version,
        Instant time,
        String cluster,
        String node,
        List<Backup.Part> parts,
        String description,
        int compression,
        String salt) {
    private static final long MAGIC = 0x4D5553545242414BL;
    private static final int GROUPS_MAX = 100_000;
    private static final int NAME_MAX = 63;
    private static final int SALT_BYTES = 32;
    private static final String INVALID = "its manifest is invalid";

    /** Follows the node id. Older versions only display that text, whereas they would reject a new field. */
    private static final String BACKUP_ID = " (backup id ";

    /**
     * Creates the manifest, which is the header, of a new backup. A backup without a description, compression or
     * encryption uses format version 1, so that versions of Muster that read only that format can restore it. Any other
     * backup uses version 2.
     */
    static BackupManifest of(Instant time, MusterConfig.Node node, List<Backup.Part> parts, BackupOptions options) {
        return new BackupManifest(
                options.isPlain() ? 1 : 2,
                Instant.ofEpochMilli(time.toEpochMilli()),
                node.clusterName(),
                node.id() + (options.backupId() == 0 ? "" : BACKUP_ID + Long.toHexString(options.backupId()) + ")"),
                parts,
                options.description(),
                options.compression(),
                options.keys().isEmpty() ? "" : newSalt());
    }

    private static String newSalt() {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return HexFormat.of().formatHex(salt);
    }

    public static BackupManifest read(DataInputStream in) throws IOException {
        BackupFormat.require(
                in.readLong() == MAGIC, "it does not begin like a Muster backup (unpack it if it is compressed)");
        int version = in.readInt();
        BackupFormat.require(
                version == 1 || version == 2,
                "it has format " + version + ", and this version of Muster reads 1 and 2");
        Instant time = Instant.ofEpochMilli(in.readLong());
        String cluster = in.readUTF();
        String node = in.readUTF();
        List<Backup.Part> parts = readParts(in);
        return version == 1
                ? new BackupManifest(version, time, cluster, node, parts, "", 0, "")
                : new BackupManifest(version, time, cluster, node, parts, in.readUTF(), in.readByte(), in.readUTF());
    }

    private static List<Backup.Part> readParts(DataInputStream in) throws IOException {
        int count = in.readInt();
        BackupFormat.require(count > 0 && count <= GROUPS_MAX, INVALID);
        List<Backup.Part> parts = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < count; i++) {
            Backup.Part part = new Backup.Part(in.readUTF(), in.readInt(), in.readLong(), in.readLong(), in.readLong());
            boolean positive = part.index() > 0 && part.term() > 0 && part.bytes() > 0;
            BackupFormat.require(positive && part.name().length() <= NAME_MAX && ids.add(part.id()), INVALID);
            parts.add(part);
        }
        return parts;
    }

    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(MAGIC);
        out.writeInt(version);
        out.writeLong(time.toEpochMilli());
        out.writeUTF(cluster);
        out.writeUTF(node);
        out.writeInt(parts.size());
        for (Backup.Part part : parts) {
            out.writeUTF(part.name());
            out.writeInt(part.id());
            out.writeLong(part.index());
            out.writeLong(part.term());
            out.writeLong(part.bytes());
        }
        if (version > 1) {
            out.writeUTF(description);
            out.writeByte(compression);
            out.writeUTF(salt);
        }
        return bytes.toByteArray();
    }

    boolean encrypted() {
        return !salt.isEmpty();
    }

    BackupChunks chunks(BackupKeys keys) throws IOException {
        return new BackupChunks(compression, encrypted() ? keys.derive(encode()) : List.of());
    }

    Backup describe(long bytes, byte[] sha256) {
        return new Backup(
                time,
                cluster,
                node.replaceFirst(" \\(.*", ""),
                parts,
                bytes,
                HexFormat.of().formatHex(sha256),
                description,
                compression != 0,
                encrypted());
    }
}
