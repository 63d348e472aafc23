package io.muster.platform;

import io.muster.codes.NodeCodes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Repeats an operation on a file name that was refused for a passing reason. A refused open, rename or deletion has
 * changed nothing, so unlike a failed write it is safe to repeat.
 *
 * <p>Two reasons pass. The process may have no file descriptor or kernel memory left. On Windows, another program such
 * as a virus scanner may have the file open.
 */
public final class FileRetries {
    /** How long an operation waits at least for another program to close a file. */
    private static final Duration HELD_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = System.getLogger("io.muster.log");
    private static final Pattern SHORTAGE = Pattern.compile(
            "too many open files|no file descriptors available|cannot allocate memory|insufficient system resources",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern FULL = Pattern.compile(
            "No space left on device|disk quota exceeded|not enough space on the disk", Pattern.CASE_INSENSITIVE);
    private static final long PAUSE_NANOS = 20_000_000L;

    /** One attempt of an operation. */
    public interface Attempt<T> {
        /** Performs the operation. */
        T run() throws IOException;
    }

    private FileRetries() {}

    /** Returns whether a path is in a file system with the rules of POSIX. Any other has those of Windows. */
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns whether the English text of an I/O error means a full disk. */
    public static boolean meansFullDisk(String reason) {
        return FULL.matcher(reason).find();
    }

    /** Does what {@link Files#move} does, and waits for a short time while another program has either file open. */
    public static Path move(Path from, Path to, CopyOption... options) throws IOException {
        return run(from, Duration.ZERO, () -> Files.move(from, to, options));
    }

    /** Deletes a file if it exists, and waits for a short time while another program has it open. */
    public static void delete(Path file) throws IOException {
        var _ = run(file, Duration.ZERO, () -> Files.deleteIfExists(file));
    }

    /** Runs an operation on a path, and repeats it until the timeout while the reason for its refusal can pass. */
    public static <T> T run(Path path, Duration timeout, Attempt<T> attempt) throws IOException {
        long start = System.nanoTime();
        for (boolean first = true; ; first = false) {
            try {
                return attempt.run();
            } catch (FileSystemException e) {
                if (System.nanoTime() - start >= patience(path, e, timeout).toNanos()) {
                    throw e;
                }
                if (first) {
                    LOG.log(
                            Level.WARNING,
                            NodeCodes.RESOURCE_EXHAUSTED + " cannot open, rename or delete a file, retrying: "
                                    + e.getMessage());
                }
                boolean interrupted = Thread.interrupted();
                LockSupport.parkNanos(PAUSE_NANOS);
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static Duration patience(Path path, FileSystemException refusal, Duration timeout) {
        String reason = String.valueOf(refusal.getReason());
        if (SHORTAGE.matcher(reason).find()) {
            return timeout;
        }
        // Windows reports a sharing violation in the user's language, and a pending deletion as denied access.
        boolean held = refusal instanceof AccessDeniedException || refusal.getClass() == FileSystemException.class;
        if (!held || isPosix(path) || meansFullDisk(reason)) {
            return Duration.ZERO;
        }
        return timeout.compareTo(HELD_TIMEOUT) > 0 ? timeout : HELD_TIMEOUT;
    }
}
