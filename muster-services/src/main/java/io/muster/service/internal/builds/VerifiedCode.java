package io.muster.service.internal.builds;

import io.muster.MusterConfig;
import io.muster.service.internal.Driver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The file with the fingerprints of the workflow code that has replayed the open executions on this node. Without the
 * file, the node verifies its code again.
 *
 * @param name the name of the file in the data directory
 */
public record VerifiedCode(MusterConfig config, String name) {
    /** Returns the recorded fingerprints. */
    public Set<Long> read() {
        Set<Long> found = new HashSet<>();
        Path file = CheckedFile.locate(config, name);
        try {
            if (file != null && Files.exists(file)) {
                LongBuffer all = ByteBuffer.wrap(CheckedFile.read(file)).asLongBuffer();
                while (all.hasRemaining()) {
                    found.add(all.get());
                }
            }
        } catch (IOException e) {
            Driver.LOG.log(Level.DEBUG, "cannot read " + file, e);
        }
        return found;
    }

    /** Replaces the recorded fingerprints. */
    public void replace(Collection<Long> fingerprints) {
        Path file = CheckedFile.locate(config, name);
        ByteBuffer body = ByteBuffer.allocate(fingerprints.size() * Long.BYTES);
        fingerprints.forEach(body::putLong);
        try {
            if (file != null) {
                CheckedFile.replace(file, body.array());
            }
        } catch (UncheckedIOException e) {
            Driver.LOG.log(Level.DEBUG, "cannot write " + file, e);
        }
    }
}
