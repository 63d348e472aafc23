package io.muster.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An exclusive lock on a data directory, held on {@code node.lock} until {@link #close}. The operating system releases
 * it when the process dies, so a leftover file is harmless.
 *
 * <p>On POSIX systems, closing <i>any</i> descriptor of a file releases the process's lock on it. This class therefore
 * never opens the file twice in one process. If another class loader holds the lock, the second descriptor is never
 * closed.
 */
public final class DirectoryLock implements AutoCloseable {
    static final String NAME = "node.lock";
    /** The directories that this process has locked. The set is static because file locks belong to the process. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();
    /**
     * Channels to lock files that another class loader in this JVM has already locked. They stay open forever, because
     * on POSIX systems closing any descriptor of a file releases the process's lock on it.
     */
    private static final Set<FileChannel> NEVER_CLOSED = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;
    private final FileLock lock;

    private DirectoryLock(Path directory, FileChannel channel, FileLock lock) {
        this.directory = directory;
        this.channel = channel;
        this.lock = lock;
    }

    /**
     * Takes the lock, and creates the directory if it is missing.
     *
     * @throws LogFailedException if the lock is already held, or on an I/O error
     */
    public static DirectoryLock take(Path directory) {
        try {
            FileDevice.makeDirectory(directory);
        } catch (UncheckedIOException e) {
            throw new LogFailedException(
                    directory.toString(),
                    0,
                    "cannot create the data directory: choose a directory that this process can write",
                    e);
        }
        if (!Files.exists(directory.resolve(IdentityFile.NAME))) {
            FileDevice.forceParents(directory);
        }
        return take(directory, false);
    }

    /**
     * Takes a shared lock that keeps nodes from starting in a directory. It writes nothing, so it works on a read-only
     * copy.
     *
     * @return empty if no node has ever run there
     * @throws LogFailedException if a node runs there, or on an I/O error
     */
    public static Optional<DirectoryLock> takeToRead(Path directory) {
        return Files.exists(directory.resolve(NAME), LinkOption.NOFOLLOW_LINKS)
                ? Optional.of(take(directory, true))
                : Optional.empty();
    }

    private static DirectoryLock take(Path directory, boolean toRead) {
        Path file = directory.resolve(NAME);
        try {
            Path real = directory.toRealPath();
            if (!HELD.add(real)) {
                throw inUse(file, "another node in this process");
            }
            try {
                return lock(real, file, toRead);
            } catch (IOException | RuntimeException e) {
                HELD.remove(real);
                throw e;
            }
        } catch (IOException | UncheckedIOException e) {
            throw new LogFailedException(
                    file.toString(), 0, "cannot lock the data directory: check that this process owns it", e);
        }
    }

    private static DirectoryLock lock(Path directory, Path file, boolean toRead) throws IOException {
        FileChannel channel = toRead
                ? FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)
                : FileChannel.open(
                        file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        FileLock lock;
        try {
            // A file that is open for reading allows only a shared lock, which still excludes a node.
            lock = channel.tryLock(0, Long.MAX_VALUE, toRead);
        } catch (OverlappingFileLockException e) {
            NEVER_CLOSED.add(channel);
            throw inUse(file, "another node in this process");
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        if (lock == null) {
            channel.close();
            throw inUse(file, "another node");
        }
        return new DirectoryLock(directory, channel, lock);
    }

    private static LogFailedException inUse(Path file, String who) {
        return new LogFailedException(
                file.toString(),
                0,
                "the data directory is in use by " + who + ": stop that node, or give this node its own directory",
                null);
    }

    /** Returns whether the lock is still held. */
    public boolean held() {
        return lock.isValid();
    }

    @Override
    public void close() {
        if (!channel.isOpen()) {
            return;
        }
        try {
            // The file stays. After a deletion, two processes could lock the old and the new file.
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            HELD.remove(directory);
        }
    }
}
