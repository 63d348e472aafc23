package io.muster.service.internal.builds;

import io.muster.MusterConfig;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.ServiceCodes;
import io.muster.log.AtomicFiles;
import io.muster.log.FileDevice;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceCodecs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link BuildHistory} in the data directory: its encoded entries, and then their checksum. */
final class HistoryFile {

    static final TypeCodec<BuildHistory.Entries> CODEC = ServiceCodecs.of(BuildHistory.Entries.class);

    private static final String NAME = "definitions.state";

    private final @Nullable Path file;
    private long saved;
    private boolean warned;

    HistoryFile(MusterConfig config) {
        Path directory = config.storage().dataDirectory();
        // Without a node.id file, the node's storage is not on the file system, and the history stays in memory.
        file = directory != null && Files.exists(directory.resolve("node.id")) ? directory.resolve(NAME) : null;
    }

    /** Merges the stored entries into a history. A damaged file is ignored, because the other nodes have copies. */
    synchronized void load(BuildHistory history) {
        if (file == null || !Files.exists(file)) {
            return;
        }
        try {
            byte[] bytes = Files.readAllBytes(file);
            byte[] body = Arrays.copyOf(bytes, Math.max(0, bytes.length - Integer.BYTES));
            if (!Arrays.equals(bytes, withChecksum(body))) {
                throw new IOException("its checksum is wrong");
            }
            history.merge(Objects.requireNonNull(CODEC.decode(body)));
            saved = history.revision();
        } catch (IOException | MalformedValueException e) {
            warn("read", e);
        }
    }

    /** Replaces the file if the history has changed since the last successful call. */
    synchronized void save(BuildHistory history) {
        long revision = history.revision();
        if (file == null || revision == saved) {
            return;
        }
        try {
            AtomicFiles.replace(
                    new FileDevice(file.resolveSibling("")),
                    NAME,
                    ByteBuffer.wrap(withChecksum(CODEC.encode(history.entries()))));
            saved = revision;
        } catch (UncheckedIOException e) {
            warn("write", e);
        }
    }

    private static byte[] withChecksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return ByteBuffer.allocate(body.length + Integer.BYTES)
                .put(body)
                .putInt((int) crc.getValue())
                .array();
    }

    private void warn(String verb, Exception cause) {
        if (!warned) {
            warned = true;
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.DEFINITIONS_FILE_FAILED + " cannot " + verb + " " + file + ": " + cause
                            + ". This node takes the order of the builds from the other nodes. Check the disk");
        }
    }
}
