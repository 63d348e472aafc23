package io.muster.log;

import java.io.IOException;

/** The exception of a full disk, for tests in other packages. */
public final class DiskFull {
    private DiskFull() {}

    /** Returns the exception of a log that cannot create its next segment. */
    public static LogFullException exception() {
        return new LogFullException(new NoSpaceException("/data/log: no room", new IOException("no space left")));
    }
}
