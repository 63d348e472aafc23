package io.muster.log;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Opens files, and waits while the process has no file descriptor or kernel memory left. A failed open has changed
 * nothing, so unlike a failed write it is safe to repeat.
 */
final class FileOpener {
    private static final Logger LOG = System.getLogger(FileOpener.class.getPackageName());
    private static final Pattern SHORTAGE = Pattern.compile(
            "too many open files|no file descriptors available|cannot allocate memory|insufficient system resources",
            Pattern.CASE_INSENSITIVE);
    private static final long PAUSE_NANOS = 20_000_000L;

    /** One attempt to open a file. */
    interface Attempt<T> {
        T open() throws IOException;
    }

    private FileOpener() {}

    /** Opens a file, retrying until the timeout while file descriptors or kernel memory are exhausted. */
    static <T> T open(Duration openTimeout, Attempt<T> attempt) throws IOException {
        long deadline = System.nanoTime() + openTimeout.toNanos();
        boolean warned = false;
        while (true) {
            try {
                return attempt.open();
            } catch (FileSystemException e) {
                if (!SHORTAGE.matcher(String.valueOf(e.getReason())).find() || deadline - System.nanoTime() <= 0) {
                    throw e;
                }
                if (!warned) {
                    warned = true;
                    LOG.log(Level.WARNING, "MUSTER-0207 cannot open a file, retrying: " + e.getMessage());
                }
                boolean interrupted = Thread.interrupted();
                LockSupport.parkNanos(PAUSE_NANOS);
                FileDevice.restoreInterrupt(interrupted);
            }
        }
    }
}
