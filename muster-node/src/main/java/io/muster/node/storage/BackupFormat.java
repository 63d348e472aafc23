package io.muster.node.storage;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.MusterConfig;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UTFDataFormatException;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads backups as streams. Numbers are big-endian, and texts are those of {@link DataOutputStream}.
 *
 * <pre>
 * "MUSTRBAK", version (4), time in ms (8), cluster name, node id, number of groups (4)
 * for each group: name, id (4), index (8), term (8), bytes (8)
 * for each group: the content of its snapshot
 * SHA-256 of everything before it (32)
 * </pre>
 */
public final class BackupFormat {
    private static final long MAGIC = 0x4D5553545242414BL;
    private static final int VERSION = 1;
    private static final int GROUPS_MAX = 100_000;
    private static final int NAME_MAX = 63;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SHA_BYTES = 32;

    /** Writes the snapshot of one group. */
    public interface Source {
        /** Writes exactly {@link Backup.Part#bytes()} bytes. */
        void copy(Backup.Part part, OutputStream out) throws IOException;
    }

    /** Receives the snapshot of one group, before the checksum has been verified. */
    interface Sink {
        /** Receives consecutive chunks; the last one completes the snapshot. */
        void accept(Backup.Part part, byte[] chunk, boolean last);
    }

    private BackupFormat() {}

    /** Writes a backup and returns its description. */
    public static Backup write(
            OutputStream target, Instant time, MusterConfig.Node node, List<Backup.Part> parts, Source source)
            throws IOException {
        MessageDigest sha = sha256();
        OutputStream buffered = new BufferedOutputStream(target, BUFFER_BYTES);
        DataOutputStream out = new DataOutputStream(new DigestOutputStream(buffered, sha));
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(time.toEpochMilli());
        out.writeUTF(node.clusterName());
        out.writeUTF(node.id());
        out.writeInt(parts.size());
        for (Backup.Part part : parts) {
            out.writeUTF(part.name());
            out.writeInt(part.id());
            out.writeLong(part.index());
            out.writeLong(part.term());
            out.writeLong(part.bytes());
        }
        long bytes = (long) out.size() + SHA_BYTES;
        for (Backup.Part part : parts) {
            source.copy(part, out);
            bytes += part.bytes();
        }
        byte[] sum = sha.digest();
        buffered.write(sum);
        buffered.flush();
        Instant stored = Instant.ofEpochMilli(time.toEpochMilli());
        return new Backup(
                stored,
                node.clusterName(),
                node.id(),
                parts,
                bytes,
                HexFormat.of().formatHex(sum));
    }

    /** Checks a backup, and writes the bytes that it reads to {@code copy}. */
    public static Backup verify(InputStream in, OutputStream copy) {
        return read(in, copy, (part, chunk, last) -> {});
    }

    static Backup read(InputStream source, OutputStream copy, Sink sink) {
        CopyingStream copying = new CopyingStream(source, copy);
        MessageDigest sha = sha256();
        DataInputStream in =
                new DataInputStream(new DigestInputStream(new BufferedInputStream(copying, BUFFER_BYTES), sha));
        try {
            require(in.readLong() == MAGIC, "it does not begin like a Muster backup (unpack it if it is compressed)");
            int version = in.readInt();
            require(version == VERSION, "it has format " + version + ", and this version of Muster reads " + VERSION);
            Instant time = Instant.ofEpochMilli(in.readLong());
            String cluster = in.readUTF();
            String node = in.readUTF();
            List<Backup.Part> parts = parts(in);
            for (Backup.Part part : parts) {
                for (long left = part.bytes(); left > 0; left -= BUFFER_BYTES) {
                    byte[] chunk = new byte[(int) Math.min(left, BUFFER_BYTES)];
                    in.readFully(chunk);
                    sink.accept(part, chunk, left <= BUFFER_BYTES);
                }
            }
            byte[] computed = sha.digest();
            byte[] stored = new byte[SHA_BYTES];
            in.readFully(stored);
            require(MessageDigest.isEqual(computed, stored), "its content does not match its SHA-256");
            require(in.read() < 0, "more bytes follow its end");
            return new Backup(
                    time, cluster, node, parts, copying.count, HexFormat.of().formatHex(stored));
        } catch (EOFException e) {
            throw damaged("it ends too early, after " + copying.count + " bytes", e);
        } catch (UTFDataFormatException e) {
            throw damaged("its manifest is invalid", e);
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Reason.FAILED,
                    "I/O error after " + copying.count + " bytes of the backup: " + e,
                    e);
        }
    }

    private static List<Backup.Part> parts(DataInputStream in) throws IOException {
        int count = in.readInt();
        require(count > 0 && count <= GROUPS_MAX, "its manifest is invalid");
        List<Backup.Part> parts = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < count; i++) {
            Backup.Part part = new Backup.Part(in.readUTF(), in.readInt(), in.readLong(), in.readLong(), in.readLong());
            boolean positive = part.index() > 0 && part.term() > 0 && part.bytes() > 0;
            require(positive && part.name().length() <= NAME_MAX && ids.add(part.id()), "its manifest is invalid");
            parts.add(part);
        }
        return parts;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw damaged(otherwise, null);
        }
    }

    private static BackupException damaged(String why, @Nullable Exception cause) {
        return new BackupException(
                BackupException.Reason.DAMAGED,
                "the backup is unusable: " + why + ". Copy it again, or use another backup",
                cause);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must have SHA-256", e);
        }
    }

    /** Counts and copies the bytes that are read. */
    private static final class CopyingStream extends InputStream {
        private final InputStream in;
        private final OutputStream copy;
        private long count;

        CopyingStream(InputStream in, OutputStream copy) {
            this.in = in;
            this.copy = copy;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int bytes = in.read(target, offset, length);
            if (bytes > 0) {
                count += bytes;
                copy.write(target, offset, bytes);
            }
            return bytes;
        }
    }
}
