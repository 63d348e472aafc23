package io.muster.log;

/**
 * Thrown when recovery finds that durable, possibly acknowledged data is damaged or missing. The log is left unchanged,
 * because truncating it could undo a vote or lose an acknowledged write.
 */
public final class LogDamagedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The file name, relative to the data directory. */
    private final String file;
    /** The byte offset in the log file at which data is damaged or missing. */
    private final long offset;
    /** The sequence number of the log batch that was expected at the damaged position, or 0 if unknown. */
    private final long expectedBatch;
    /** A description of the damage. */
    private final String what;

    /**
     * Creates an exception for damage at the given position.
     *
     * @param file the file name, relative to the data directory
     * @param offset the offset in the file
     * @param expectedBatch the number of the batch expected there, or 0 if unknown
     * @param what a description of the damage
     */
    public LogDamagedException(String file, long offset, long expectedBatch, String what) {
        super(file + " at offset " + offset + ", batch " + expectedBatch + ": " + what
                + ". Acknowledged data is damaged; nothing was changed. Do not delete individual files:"
                + " DataDirectory.at(..).verify() lists all problems. If a majority of the voters is intact,"
                + " repair() lets the node resynchronize from them. Otherwise restore a backup");
        this.file = file;
        this.offset = offset;
        this.expectedBatch = expectedBatch;
        this.what = what;
    }

    /** {@return the name of the damaged file, relative to the data directory} */
    public String file() {
        return file;
    }

    /** {@return the offset at which the damage begins} */
    public long offset() {
        return offset;
    }

    /** {@return the sequence number of the log batch that was expected at the damaged position, or 0 if unknown} */
    public long expectedBatch() {
        return expectedBatch;
    }

    /** {@return a description of the damage, without its position} */
    public String what() {
        return what;
    }
}
