package io.muster.node.backup.format;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.platform.Sha256;
import io.muster.raft.Payload;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads backups as streams. Numbers are big-endian, and texts are those of {@link DataOutputStream}.
 *
 * <pre>
 * "MUSTRBAK", version (4), time in ms (8), cluster name, node id, number of groups (4)
 * for each group: name, id (4), index (8), term (8), bytes (8)
 * in version 2: description, compression level (1), salt or the empty text
 * for each group: the content of its snapshot; in version 2 as {@link BackupChunks}
 * SHA-256 of everything before it (32)
 * </pre>
 */
public final class BackupFormat {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SHA_BYTES = 32;

    /** Supplies the bytes of each group's snapshot while a backup is being written. */
    public interface Source {
        /**
         * Writes the group snapshot that {@code part} describes to {@code out}. Must write exactly {@link
         * Backup.Part#bytes()} bytes.
         */
        void copy(Backup.Part part, OutputStream out) throws IOException;
    }

    /**
     * Receives the groups' snapshots while a backup is being read. The bytes arrive before the backup's checksum has
     * been verified.
     */
    public interface Sink {
        /**
         * Receives the next chunk of the snapshot that {@code part} describes. {@code last} is true for that snapshot's
         * final chunk.
         */
        void accept(Backup.Part part, byte[] chunk, boolean last);
    }

    private BackupFormat() {}

    /**
     * Writes a backup to {@code target}: a header, the snapshot of each group in {@code parts}, and a checksum. Returns
     * the backup's metadata, including its size and checksum.
     */
    public static Backup write(
            OutputStream target,
            Instant time,
            MusterConfig.Node node,
            List<Backup.Part> parts,
            BackupOptions options,
            Source source)
            throws IOException {
        MessageDigest sha = Sha256.newDigest();
        OutputStream buffered = new BufferedOutputStream(target, BUFFER_BYTES);
        DataOutputStream out = new DataOutputStream(new DigestOutputStream(buffered, sha));
        BackupManifest manifest = BackupManifest.of(time, node, parts, options);
        out.write(manifest.encode());
        BackupChunks chunks = manifest.chunks(options.keys());
        long bytes = (long) out.size() + SHA_BYTES;
        for (Backup.Part part : parts) {
            if (manifest.version() == 1) {
                source.copy(part, out);
                bytes += part.bytes();
            } else {
                BackupChunks.Encoder encoded = chunks.encoder(out);
                source.copy(part, encoded);
                bytes += encoded.finish();
            }
        }
        byte[] sum = sha.digest();
        buffered.write(sum);
        buffered.flush();
        return manifest.describe(bytes, sum);
    }

    /**
     * Verifies the format and checksum of a backup without decrypting it, and returns the backup's metadata. Every byte
     * read is also written to {@code copy}.
     */
    public static Backup verify(InputStream in, OutputStream copy) {
        return read(in, copy, null, (_, _, _) -> {});
    }

    /**
     * Verifies the format and checksum of a backup, and returns its description. For an encrypted backup, also verifies
     * that one of {@code keys} decrypts it.
     */
    public static Backup verify(InputStream in, BackupKeys keys) {
        return read(in, OutputStream.nullOutputStream(), keys, (_, _, _) -> {});
    }

    /**
     * Passes each group's snapshot to {@code reader}, and holds only one in memory. The checksum comes last, so {@link
     * #verify(InputStream, BackupKeys)} the backup first.
     */
    public static void forEachSnapshot(InputStream in, BackupKeys keys, BiConsumer<Backup.Part, List<Payload>> reader) {
        List<Payload> chunks = new ArrayList<>();
        read(in, OutputStream.nullOutputStream(), keys, (part, chunk, last) -> {
            chunks.add(Payload.wrap(chunk));
            if (last) {
                reader.accept(part, List.copyOf(chunks));
                chunks.clear();
            }
        });
    }

    /**
     * Reads and verifies a backup, and passes its snapshots to the sink. If {@code keys} is null, the snapshots of an
     * encrypted backup are skipped.
     */
    public static Backup read(InputStream source, OutputStream copy, @Nullable BackupKeys keys, Sink sink) {
        CopyingStream copying = new CopyingStream(source, copy);
        MessageDigest sha = Sha256.newDigest();
        DataInputStream in =
                new DataInputStream(new DigestInputStream(new BufferedInputStream(copying, BUFFER_BYTES), sha));
        try {
            BackupManifest manifest = BackupManifest.read(in);
            boolean decoded = readSnapshots(in, manifest, keys == null ? BackupKeys.NONE : keys, sink);
            byte[] computed = sha.digest();
            byte[] stored = new byte[SHA_BYTES];
            in.readFully(stored);
            require(MessageDigest.isEqual(computed, stored), "its content does not match its SHA-256");
            require(in.read() < 0, "more bytes follow its end");
            require(decoded || manifest.encrypted(), "a chunk cannot be decompressed");
            if (!decoded && keys != null) {
                throw undecryptable(keys);
            }
            return manifest.describe(copying.count, stored);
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

    /**
     * Reads all snapshots of a backup into {@code sink}, and returns whether every chunk could be decrypted and
     * decompressed.
     *
     * <p>A chunk can fail because the backup is damaged or because the key is wrong. Only the checksum at the end of
     * the backup tells these cases apart, so reading continues after a failed chunk.
     */
    private static boolean readSnapshots(DataInputStream in, BackupManifest manifest, BackupKeys keys, Sink sink)
            throws IOException {
        BackupChunks chunks = manifest.chunks(keys);
        boolean decoded = !(manifest.encrypted() && keys.isEmpty());
        for (Backup.Part part : manifest.parts()) {
            for (long left = part.bytes(); left > 0; left -= BackupChunks.BYTES) {
                int length = (int) Math.min(left, BackupChunks.BYTES);
                int stored = manifest.version() == 1 ? length : in.readInt();
                require(stored > 0 && stored <= BackupChunks.ENCODED_BYTES_MAX, "the length of a chunk is invalid");
                byte[] encoded = new byte[stored];
                in.readFully(encoded);
                byte[] chunk = decoded ? chunks.decode(encoded, length) : null;
                if (chunk == null) {
                    decoded = false;
                } else {
                    sink.accept(part, chunk, left == length);
                }
            }
        }
        return decoded;
    }

    private static BackupException undecryptable(BackupKeys keys) {
        String text = keys.isEmpty()
                ? "the backup is encrypted: set " + BackupKeys.KEY + " to a file with its key"
                : "no key in the key file decrypts the backup: add the key that it was written with."
                        + " If that key is there, the backup has been altered";
        return new BackupException(BackupException.Reason.REFUSED, text, null);
    }

    static void require(boolean holds, String otherwise) {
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

    /** An input stream that counts the bytes read through it and copies them to an output stream. */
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
