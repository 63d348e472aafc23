package io.muster.log;

import java.nio.ByteBuffer;

/** Replaces a file of the data directory, so that a power loss leaves either its old or its new content. */
public final class AtomicFiles {

    /**
     * Writes the content of a new file.
     *
     * @param <E> the exception of the source of the content
     */
    public interface Content<E extends Exception> {
        /** Writes the content, without syncing it. */
        void writeTo(LogDevice.File file) throws E;
    }

    private AtomicFiles() {}

    /**
     * Replaces a file with the given bytes, by way of {@code NAME.tmp}.
     *
     * @throws java.io.UncheckedIOException if the new content may not be durable
     */
    public static void replace(LogDevice files, String name, ByteBuffer... content) {
        replace(files, name, name + ".tmp", 0, file -> file.write(0, content));
    }

    /**
     * Replaces a file, or creates it.
     *
     * @param temporary the name under which the content is written, in the same directory
     * @param bytes the size to allocate, or 0 if the file grows as it is written
     * @throws java.io.UncheckedIOException if the new content may not be durable
     */
    public static <E extends Exception> void replace(
            LogDevice files, String name, String temporary, long bytes, Content<E> content) throws E {
        String directory = name.substring(0, Math.max(0, name.lastIndexOf('/')));
        if (files.exists(temporary)) {
            files.delete(temporary);
            // Otherwise a power loss could bring the deleted file back under the final name.
            files.forceDirectory(directory);
        }
        try (LogDevice.File file = files.create(temporary, bytes)) {
            content.writeTo(file);
            file.force();
        }
        files.rename(temporary, name);
        files.forceDirectory(directory);
        if (!directory.isEmpty()) {
            // The directory itself may be new.
            files.forceDirectory("");
        }
    }
}
