package io.muster.log;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file operations on one data directory. The log and the snapshots access files only through this interface, so the
 * simulator can substitute a disk that loses unsynced data, tears writes and fails on demand.
 *
 * <p>Names are relative to the data directory and use {@code /} as the separator, as in {@code node.id} or
 * {@code log/0000000000000001.seg}. All methods throw {@link java.io.UncheckedIOException} on an I/O error, and
 * {@link NoSpaceException} if the disk is full. A device may be called concurrently; each {@link File} is used by one
 * thread at a time.
 */
public interface LogDevice {
    /** An open file. A file created with a size keeps that size; a file created empty grows as it is written. */
    interface File extends AutoCloseable {
        /**
         * Writes all remaining bytes of the buffers, in order. They are not durable until {@link #force}.
         *
         * @param position the offset in the file; for a growing file, at most its current size
         * @param buffers what to write, from position to limit; consumed
         */
        void write(long position, ByteBuffer... buffers);

        /**
         * Reads until the buffer is full or the file ends.
         *
         * @param position offset in the file
         * @param target receives the bytes at its position
         * @return the number of bytes read; 0 at or beyond the end of the file
         */
        int read(long position, ByteBuffer target);

        /** {@return the size of the file in bytes} */
        long size();

        /**
         * Makes all written bytes and the file size durable, like {@code FileChannel.force(false)}. After a failure, it
         * is unknown which bytes are durable.
         */
        void force();

        @Override
        void close();
    }

    /**
     * Lists the files in a directory in sorted order, without subdirectories.
     *
     * @param directory such as {@code log}; empty for the data directory itself
     * @return plain names; empty if the directory does not exist
     */
    List<String> list(String directory);

    /**
     * Creates a new file and fills it with zeros, which are actually written: the file is not sparse. Creates its
     * directory if necessary. Neither the content nor the name is durable yet.
     *
     * @param name name of the file
     * @param size bytes, 0 for a file that grows
     * @return the open file
     */
    File create(String name, long size);

    /**
     * Opens an existing file.
     *
     * @param name name of the file
     * @return the open file
     */
    File open(String name);

    /**
     * Renames a file atomically, replacing the target. The change is not durable until {@link #forceDirectory}.
     *
     * @param from present name
     * @param to new name in the same directory
     */
    void rename(String from, String to);

    /**
     * Deletes a file. The change is not durable until {@link #forceDirectory}.
     *
     * @param name name of the file
     */
    void delete(String name);

    /**
     * Makes the names in a directory durable.
     *
     * @param directory such as {@code log}; empty for the data directory itself
     */
    void forceDirectory(String directory);

    /**
     * Returns whether a file or directory exists. A persistent device must report directories, even empty ones, because
     * they may still need an fsync. Other devices need only report files.
     *
     * @param name name of the file or directory
     * @return true if it exists
     */
    boolean exists(String name);

    /**
     * Returns the free space available for new files. Other processes may consume it at any time.
     *
     * @param directory such as {@code log}
     * @return the number of bytes, or {@link Long#MAX_VALUE} if unknown
     */
    default long room(String directory) {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the total size of the disk that holds a directory. The low-disk warning compares {@link #room} with it.
     *
     * @param directory such as {@code log}
     * @return the number of bytes, or {@link Long#MAX_VALUE} if unknown, which disables the warning
     */
    default long capacity(String directory) {
        return Long.MAX_VALUE;
    }
}
