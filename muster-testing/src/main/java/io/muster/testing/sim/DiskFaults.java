package io.muster.testing.sim;

import org.jspecify.annotations.Nullable;

/** The pending one-shot failures of a simulated disk. */
public final class DiskFaults {
    /** The effect of a failed fsync on dirty pages. */
    public enum ForceFailure {
        /**
         * The failed fsync discards the unsynced pages from the page cache, so reads return the old durable content.
         */
        PAGES_DROPPED,
        /**
         * The unsynced pages stay readable in the page cache but never reach the disk. Later fsyncs report success
         * without writing these pages.
         */
        PAGES_MARKED_CLEAN,
        /** The fsync reports an error, but the unsynced pages reach the disk anyway. */
        PAGES_WRITTEN
    }

    /** The error that a simulated disk reports after it has stored only part of a write. */
    public enum WriteFailure {
        /** The write fails because the disk is full or the quota is exhausted. */
        NO_SPACE,
        /** The write fails with an I/O error from the device. */
        IO_ERROR
    }

    record Misdirection(String file, int position) {}

    private @Nullable ForceFailure nextForce;
    private @Nullable WriteFailure nextWrite;
    private @Nullable Misdirection nextPlace;
    private boolean failNextDirectoryForce;
    private boolean failNextRead;

    DiskFaults() {}

    /** Fails the next fsync of a file. */
    public void failNextForce(ForceFailure kind) {
        nextForce = kind;
    }

    /** Fails the next fsync of a directory. Its changes stay pending, and a later fsync may succeed. */
    public void failNextDirectoryForce() {
        failNextDirectoryForce = true;
    }

    /** Makes the next write store only part of its bytes and then fail with the given error. */
    public void cutNextWriteShort(WriteFailure why) {
        nextWrite = why;
    }

    /** Makes the next read fail once. */
    public void failNextRead() {
        failNextRead = true;
    }

    /**
     * Makes the next write to a log segment land at the wrong place without reporting an error. The bytes that it
     * should have overwritten stay unchanged.
     *
     * @param file the file that receives the write, such as {@code log/0000000000000001.seg}
     * @param position the offset in that file, which must leave enough space for the write
     */
    public void misdirectNextWrite(String file, long position) {
        nextPlace = new Misdirection(file, (int) position);
    }

    void clear() {
        takeForce();
        takeWrite();
        takePlace();
        takeDirectoryForce();
        takeRead();
    }

    @Nullable
    ForceFailure takeForce() {
        ForceFailure taken = nextForce;
        nextForce = null;
        return taken;
    }

    @Nullable
    WriteFailure takeWrite() {
        WriteFailure taken = nextWrite;
        nextWrite = null;
        return taken;
    }

    @Nullable
    Misdirection takePlace() {
        Misdirection taken = nextPlace;
        nextPlace = null;
        return taken;
    }

    boolean takeDirectoryForce() {
        boolean taken = failNextDirectoryForce;
        failNextDirectoryForce = false;
        return taken;
    }

    boolean takeRead() {
        boolean taken = failNextRead;
        failNextRead = false;
        return taken;
    }
}
