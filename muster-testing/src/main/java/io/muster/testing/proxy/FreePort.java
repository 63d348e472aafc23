package io.muster.testing.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A loopback port reserved for one owner until it is closed, so that a restarted process finds it free again. Ports are
 * chosen below the system's ephemeral range. A lock on one byte per port in a shared file excludes other test JVMs of
 * the same user. An unrelated process that binds the same number explicitly can still take the port.
 */
public final class FreePort implements AutoCloseable {
    private static final int FIRST = 20_000;
    private static final int LAST_UNKNOWN = 32_767;
    private static final int ATTEMPTS = 1_000;
    private static final Path RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    /**
     * Holds the file whose locks reserve ports across JVMs. The file is never closed, because closing any channel of a
     * file releases all locks that this JVM holds on it.
     */
    private static final class Common {
        static final FileChannel FILE = open();

        private static FileChannel open() {
            String name = "muster-ports-" + System.getProperty("user.name") + ".lock";
            try {
                return FileChannel.open(
                        Path.of(System.getProperty("java.io.tmpdir"), name),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot open the lock file for port reservations", e);
            }
        }
    }

    private final int number;
    private final FileLock lock;

    private FreePort(int number, FileLock lock) {
        this.number = number;
        this.lock = lock;
    }

    /**
     * Reserves a port that is not in use.
     *
     * @return the port, reserved until it is closed
     */
    public static FreePort lease() {
        int end = lastBelowOutgoing();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            FreePort port = tryLease(ThreadLocalRandom.current().nextInt(FIRST, end + 1));
            if (port != null) {
                return port;
            }
        }
        throw new IllegalStateException(
                "no free port found between " + FIRST + " and " + end + " in " + ATTEMPTS + " attempts");
    }

    private static @Nullable FreePort tryLease(int number) {
        try {
            FileLock lock = Common.FILE.tryLock(number, 1, false);
            if (lock == null) {
                return null;
            }
            try (ServerSocket probe = new ServerSocket(number, 1, InetAddress.getLoopbackAddress())) {
                return new FreePort(probe.getLocalPort(), lock);
            } catch (IOException taken) {
                lock.release();
                return null;
            }
        } catch (OverlappingFileLockException ours) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot lock port " + number, e);
        }
    }

    private static int lastBelowOutgoing() {
        try {
            String first = Files.readString(RANGE).strip().split("\\s+", 2)[0];
            int last = Integer.parseInt(first) - 1;
            return last > FIRST ? last : LAST_UNKNOWN;
        } catch (IOException | NumberFormatException elsewhere) {
            return LAST_UNKNOWN;
        }
    }

    /**
     * Returns the port number.
     *
     * @return its number
     */
    public int number() {
        return number;
    }

    /** Releases the port. */
    @Override
    public void close() {
        try {
            lock.release();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release port " + number, e);
        }
    }
}
