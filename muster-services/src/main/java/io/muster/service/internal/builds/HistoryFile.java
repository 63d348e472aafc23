package io.muster.service.internal.builds;

import io.muster.MusterConfig;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceCodecs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link BuildHistory} in the data directory: its encoded entries, and then their checksum. */
final class HistoryFile {

    static final TypeCodec<BuildHistory.Entries> CODEC = ServiceCodecs.of(BuildHistory.Entries.class);

    private static final String NAME = "definitions.state";

    private final @Nullable Path file;
    private long saved;
    private boolean warned;

    HistoryFile(MusterConfig config) {
        file = CheckedFile.locate(config, NAME);
    }

    /** Merges the stored entries into a history. A damaged file is ignored, because the other nodes have copies. */
    synchronized void load(BuildHistory history) {
        if (file == null || !Files.exists(file)) {
            return;
        }
        try {
            byte[] body = CheckedFile.read(file);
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
            CheckedFile.replace(file, CODEC.encode(history.entries()));
            saved = revision;
        } catch (UncheckedIOException e) {
            warn("write", e);
        }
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
