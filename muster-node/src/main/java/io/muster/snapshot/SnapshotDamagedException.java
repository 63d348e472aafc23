package io.muster.snapshot;

/**
 * Thrown when a stored or received snapshot differs from what was written or sent. No damaged bytes were returned, and
 * nothing was changed.
 */
public final class SnapshotDamagedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The name of the damaged snapshot file, relative to the data directory. */
    private final String file;
    /** The byte offset of the damage in the snapshot file. */
    private final long offset;
    /** A description of the damage. */
    private final String what;

    /**
     * Creates an exception for damage at the given position.
     *
     * @param file the file name, relative to the data directory
     * @param offset the offset in the file
     * @param what a description of the damage
     */
    public SnapshotDamagedException(String file, long offset, String what) {
        super(file + " at offset " + offset + ": " + what);
        this.file = file;
        this.offset = offset;
        this.what = what;
    }

    /** {@return the name of the damaged file, relative to the data directory} */
    public String file() {
        return file;
    }

    /** {@return the offset of the damage in the file} */
    public long offset() {
        return offset;
    }

    /** {@return a description of the damage, without its position} */
    public String what() {
        return what;
    }
}
