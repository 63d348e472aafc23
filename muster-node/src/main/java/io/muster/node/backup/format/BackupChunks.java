package io.muster.node.backup.format;

import io.muster.snapshot.Deflate;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Compresses and encrypts the chunks of one backup, or reverses that.
 *
 * <p>Each snapshot is cut into chunks of 64 KiB. A chunk is compressed with zlib, encrypted with AES-256-GCM, and
 * stored behind its length (4). The AES key is the HMAC-SHA256 of the manifest under the configured key. The nonce is
 * the chunk's number in the backup, from 1 (8), and four zeros.
 */
final class BackupChunks {
    static final int BYTES = 64 << 10;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    static final int ENCODED_BYTES_MAX = Deflate.bound(BYTES) + TAG_BYTES;

    private final int compression;
    private List<SecretKeySpec> keys;
    private long number;

    BackupChunks(int compression, List<SecretKeySpec> keys) {
        this.compression = compression;
        this.keys = keys;
    }

    byte[] encode(byte[] chunk) {
        number++;
        byte[] packed = compression == 0 ? chunk : Deflate.compress(ByteBuffer.wrap(chunk), compression);
        return keys.isEmpty() ? packed : Objects.requireNonNull(crypt(Cipher.ENCRYPT_MODE, keys.getFirst(), packed));
    }

    /** Decrypts and decompresses the next chunk. Returns null if it is damaged or no key matches. */
    byte @Nullable [] decode(byte[] encoded, int length) {
        number++;
        byte[] packed = keys.isEmpty() ? encoded : decrypt(encoded);
        if (packed == null) {
            return null;
        }
        if (compression == 0) {
            return packed.length == length ? packed : null;
        }
        byte[] chunk = new byte[length];
        return Deflate.expand(packed, ByteBuffer.wrap(chunk)) ? chunk : null;
    }

    private byte @Nullable [] decrypt(byte[] encoded) {
        for (SecretKeySpec key : keys) {
            byte[] plain = encoded.length < TAG_BYTES ? null : crypt(Cipher.DECRYPT_MODE, key, encoded);
            if (plain != null) {
                keys = List.of(key);
                return plain;
            }
        }
        return null;
    }

    private byte @Nullable [] crypt(int mode, SecretKeySpec key, byte[] input) {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(number).array();
            cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
            return cipher.doFinal(input);
        } catch (AEADBadTagException e) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must have AES-GCM", e);
        }
    }

    Encoder encoder(DataOutputStream out) {
        return new Encoder(out);
    }

    /** A stream that splits one snapshot into chunks, and writes each with a length prefix. */
    final class Encoder extends OutputStream {
        private final DataOutputStream out;
        private final ByteBuffer chunk = ByteBuffer.allocate(BYTES);
        private long written;

        private Encoder(DataOutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, chunk.remaining());
                chunk.put(bytes, offset + done, count);
                done += count;
                if (!chunk.hasRemaining()) {
                    emit();
                }
            }
        }

        private void emit() throws IOException {
            byte[] encoded = encode(Arrays.copyOf(chunk.array(), chunk.position()));
            chunk.clear();
            out.writeInt(encoded.length);
            out.write(encoded);
            written += Integer.BYTES + encoded.length;
        }

        /** Writes the last chunk, and returns the total number of bytes written. */
        long finish() throws IOException {
            if (chunk.position() > 0) {
                emit();
            }
            return written;
        }
    }
}
