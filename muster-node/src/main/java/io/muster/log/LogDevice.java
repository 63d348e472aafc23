package io.muster.log;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Port to the files of one data directory. Separate so that the simulator can put a disk below log and snapshots that
 * loses what was not forced, tears writes and fails on demand.
 *
 * <p>Names are relative to the data directory, with {@code /} as separator: {@code node.id},
 * {@code log/0000000000000001.seg}. All methods throw {@link java.io.UncheckedIOException} when the disk refuses,
 * {@link NoSpaceException} if it is full.
 * Methods may be called by different threads at a time, those of one {@link File} by one thread at a time.
 */
public interface LogDevice {
    /** An open file. One that was made with a size keeps it; one that was made empty grows as it is written. */
    interface File extends AutoCloseable {
        /**
         * Writes all bytes of the buffers one after the other. Not durable before {@link #force}.
         *
         * @param position offset in the file; where a growing file ends at most
         * @param buffers what to write, from position to limit; consumed
         */
        void write(long position, ByteBuffer... buffers);

        /**
         * Reads until the buffer is full or the file ends.
         *
         * @param position offset in the file
         * @param target receives the bytes at its position
         * @return number of bytes read, 0 at or behind the end
         */
        int read(long position, ByteBuffer target);

        /**
         * Size of the file.
         *
         * @return bytes
         */
        long size();

        /**
         * Makes all written bytes durable, and the size that holds them ({@code force(false)}). A failure says nothing
         * about which bytes are.
         */
        void force();

        @Override
        void close();
    }

    /**
     * Names of the files in a directory, sorted; directories in it are left out.
     *
     * @param directory such as {@code log}; empty for the data directory itself
     * @return plain names; empty if the directory does not exist
     */
    List<String> list(String directory);

    /**
     * Makes a file that does not exist yet and fills it with zeros, really written and not left as a hole; its
     * directory is made if it is missing. Neither content nor name is durable yet.
     *
     * @param name name of the file
     * @param size bytes, 0 for a file that grows
     * @return the open file
     */
    File create(String name, long size);

    /**
     * Opens a file that exists.
     *
     * @param name name of the file
     * @return the open file
     */
    File open(String name);

    /**
     * Renames a file atomically, replacing the target. Not durable before the directory is forced.
     *
     * @param from present name
     * @param to new name in the same directory
     */
    void rename(String from, String to);

    /**
     * Removes a file. Not durable before the directory is forced.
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
     * Whether a file exists. A device that keeps files over a power loss answers for directories as well: one that is
     * empty may have yet to be forced.
     *
     * @param name name of the file or directory
     * @return true if it does
     */
    boolean exists(String name);

    /**
     * How much new files may take.
     *
     * @param directory such as {@code log}
     * @return bytes, {@link Long#MAX_VALUE} if nobody knows; others may take them meanwhile
     */
    default long room(String directory) {
        return Long.MAX_VALUE;
    }

    /**
     * How much the disk below a directory holds in all, taken or not. What {@link #room} says is compared with it, to
     * warn before nothing is left.
     *
     * @param directory such as {@code log}
     * @return bytes, {@link Long#MAX_VALUE} if nobody knows: then nobody is warned
     */
    default long capacity(String directory) {
        return Long.MAX_VALUE;
    }
}
