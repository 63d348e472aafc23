package io.muster.log;

import io.muster.platform.FileRetries;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The {@link LogDevice} for a directory in the file system. It uses {@link FileChannel} and never maps files, because a
 * mapped log is two to three times slower to fsync and turns a full disk into a crash. On POSIX systems, directories
 * are created with mode 0700 and files with 0600. Symbolic links below the data directory are rejected. Every exception
 * names the path, and a full disk causes a {@link NoSpaceException}.
 */
public final class FileDevice implements LogDevice {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]*(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*");

    /** The zeros written to a new file between fsyncs. A larger backlog would delay the log's own fsyncs. */
    private static final int FILL = 1 << 20;
    /**
     * The zeros that fill new files. The buffer is shared so that creating a segment cannot run out of direct memory.
     */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(FILL).asReadOnlyBuffer();

    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(10);

    private final Path directory;
    private final Set<OpenOption> access;
    private final FileWatch watch = new FileWatch();
    private volatile Duration retryTimeout = Duration.ZERO;

    /**
     * Creates a device for a directory, creating the directory if it is missing.
     *
     * @param directory data directory
     */
    public FileDevice(Path directory) {
        this(directory, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS));
        makeDirectory(directory);
    }

    private FileDevice(Path directory, Set<OpenOption> access) {
        this.directory = directory;
        this.access = access;
    }

    /** Returns a device that opens the files of an existing directory for reading only. */
    static FileDevice reading(Path directory) {
        return new FileDevice(directory, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
    }

    /**
     * Returns a task that detects whether another program has deleted, moved or replaced the node's files. Call this
     * method once the log is open.
     *
     * <p>From this call on, the device repeats a refused operation for ten minutes; see {@link FileRetries}.
     *
     * @return the task, which one thread must run periodically. If it finds such a file, it throws {@link
     *     LogFailedException}, and this device then rejects every operation that takes a file name
     */
    public Runnable supervise() {
        retryTimeout = RETRY_TIMEOUT;
        if (exists(DirectoryLock.NAME)) {
            watch.opened(this, path(DirectoryLock.NAME));
        }
        return () -> {
            String loss = watch.check();
            if (loss != null) {
                throw new LogFailedException(
                        directory.toString(),
                        0,
                        loss + " while the node was running, so its writes would not survive a restart. Stop the node,"
                                + " then move the directory back or start with an empty one",
                        null);
            }
        };
    }

    /**
     * Restores the thread's interrupt flag. File operations clear it first, because an interrupt closes a file channel.
     */
    static void restoreInterrupt(boolean interrupted) {
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    static void makeDirectory(Path path) {
        try {
            if (Files.isDirectory(path)) {
                return;
            }
            make(path.toAbsolutePath(), mode(path, "rwx------"));
        } catch (IOException e) {
            throw refused(path, e);
        }
    }

    /**
     * Creates a directory and any missing ancestors, and fsyncs the parent of each. Without the fsync, a power loss
     * could remove a new directory with all its files.
     */
    private static void make(Path path, FileAttribute<?>... mode) throws IOException {
        Path parent = path.getParent();
        if (parent != null && !Files.isDirectory(path)) {
            make(parent, mode);
            Files.createDirectories(path, mode);
            forcePath(parent, Duration.ZERO);
        }
    }

    /**
     * Fsyncs the ancestors of a directory, because another program may have created them without an fsync. Stops
     * silently at the first failure.
     */
    static void forceParents(Path path) {
        for (Path above = path.toAbsolutePath().getParent(); above != null; above = above.getParent()) {
            try {
                forcePath(above, Duration.ZERO);
            } catch (IOException e) {
                return; // The parent may be unreadable or part of a container image, which must not prevent the start.
            }
        }
    }

    /** Wraps an I/O error in an exception with the path and a readable reason. */
    static UncheckedIOException refused(Path path, IOException e) {
        return refused(path, "", e);
    }

    private static UncheckedIOException refused(Path path, String where, IOException e) {
        String reason = switch (e) {
            case AccessDeniedException _ -> "access denied";
            case NoSuchFileException _ -> "no such file";
            case FileAlreadyExistsException _ -> "it already exists";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> String.valueOf(e.getMessage());
        };
        String text = path + where + ": " + reason;
        return isFull(path, reason) ? new NoSpaceException(text, e) : new UncheckedIOException(text, e);
    }

    /** Returns whether an I/O error means a full disk, judging by its English message or else by the free space. */
    private static boolean isFull(Path path, String reason) {
        if (FileRetries.meansFullDisk(reason)) {
            return true;
        }
        try {
            Path parent = path.toAbsolutePath().getParent();
            return parent != null
                    && Files.isDirectory(parent)
                    && Files.getFileStore(parent).getUsableSpace() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private Path path(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is not a plain relative name in a data directory");
        }
        return directory.resolve(name);
    }

    /**
     * Returns the path of the named subdirectory, or of the data directory if the name is empty. Throws if the
     * subdirectory is a symbolic link, or if another program has removed or replaced the node's files.
     */
    private Path realDirectory(String name) throws IOException {
        String loss = watch.loss();
        if (loss != null) {
            // The path may now hold a restored backup, which must not be modified.
            throw new IOException(loss);
        }
        Path path = name.isEmpty() ? directory : path(name);
        if (!name.isEmpty() && Files.isSymbolicLink(path)) {
            throw new NotDirectoryException(path + " is a symbolic link: a data directory must not contain any");
        }
        return path;
    }

    private Path checked(String name) throws IOException {
        Path path = path(name);
        int slash = name.lastIndexOf('/');
        realDirectory(slash < 0 ? "" : name.substring(0, slash));
        return path;
    }

    @Override
    public List<String> list(String name) {
        try {
            Path path = realDirectory(name);
            List<String> names = new ArrayList<>();
            if (Files.isDirectory(path)) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
                    for (Path file : files) {
                        if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                            names.add(file.getFileName().toString());
                        }
                    }
                }
            }
            names.sort(null);
            return names;
        } catch (IOException e) {
            throw refused(directory.resolve(name), e);
        }
    }

    @Override
    public File create(String name, long size) {
        try {
            Path path = checked(name);
            Path parent = path.getParent();
            if (parent != null) {
                makeDirectory(parent);
                requireSpace(path, parent, size);
            }
            OpenFile file = new OpenFile(
                    path,
                    FileRetries.run(
                            path, retryTimeout, () -> FileChannel.open(path, createOptions(), mode(path, "rw-------"))),
                    watch);
            try {
                file.fill(size);
            } catch (RuntimeException e) {
                file.close(); // A file that fails on a full disk must not stay open.
                throw e;
            }
            return file;
        } catch (IOException e) {
            throw refused(path(name), e);
        }
    }

    /** Throws if a new file would not fit, so that the attempt does not fill a disk that other programs share. */
    private static void requireSpace(Path path, Path parent, long size) throws IOException {
        long usable = room(parent);
        if (usable < size) {
            String text = path + ": not enough space, the file needs " + size + " bytes and " + usable + " are left";
            throw new NoSpaceException(text, new FileSystemException(path.toString(), null, "no space left"));
        }
    }

    private static long room(Path existing) throws IOException {
        try {
            return known(Files.getFileStore(existing).getUsableSpace());
        } catch (IOException e) {
            // Finding the file store needs a descriptor, and there may be none at the moment.
            if (Files.isDirectory(existing)) {
                return Long.MAX_VALUE;
            }
            throw e;
        }
    }

    private static long known(long bytes) {
        return bytes > 0 ? bytes : Long.MAX_VALUE; // Some file systems report 0 for an unknown size.
    }

    @Override
    public long room(String name) {
        try {
            return room(existing(name));
        } catch (IOException e) {
            throw refused(directory.resolve(name), e);
        }
    }

    @Override
    public long capacity(String name) {
        try {
            return known(Files.getFileStore(existing(name)).getTotalSpace());
        } catch (IOException e) {
            throw refused(directory.resolve(name), e);
        }
    }

    /** Returns the path of the named subdirectory, or of the data directory if that subdirectory does not exist yet. */
    private Path existing(String name) throws IOException {
        Path path = realDirectory(name);
        return Files.isDirectory(path) ? path : directory;
    }

    private static Set<OpenOption> createOptions() {
        return Set.of(
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return FileRetries.isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    @Override
    public File open(String name) {
        try {
            Path path = checked(name);
            return new OpenFile(path, FileRetries.run(path, retryTimeout, () -> FileChannel.open(path, access)), watch);
        } catch (IOException e) {
            throw refused(path(name), e);
        }
    }

    @Override
    public void rename(String from, String to) {
        try {
            watch.forget(path(from));
            watch.forget(path(to));
            var _ = FileRetries.run(
                    directory,
                    retryTimeout,
                    () -> Files.move(
                            checked(from),
                            checked(to),
                            StandardCopyOption.ATOMIC_MOVE,
                            StandardCopyOption.REPLACE_EXISTING));
            watch.add(path(to));
        } catch (IOException e) {
            throw refused(path(to), e);
        }
    }

    @Override
    public void delete(String name) {
        try {
            watch.forget(path(name));
            var _ = FileRetries.run(directory, retryTimeout, () -> {
                Files.delete(checked(name));
                return true;
            });
        } catch (IOException e) {
            throw refused(path(name), e);
        }
    }

    @Override
    public void forceDirectory(String name) {
        try {
            forcePath(realDirectory(name), retryTimeout);
        } catch (IOException e) {
            throw refused(directory.resolve(name), e);
        }
    }

    private static void forcePath(Path path, Duration timeout) throws IOException {
        if (!FileRetries.isPosix(path)) {
            return; // Windows cannot open directories, and its file systems journal the names.
        }
        boolean interrupted = Thread.interrupted();
        try (FileChannel channel =
                FileRetries.run(path, timeout, () -> FileChannel.open(path, StandardOpenOption.READ))) {
            channel.force(true);
        } finally {
            restoreInterrupt(interrupted);
        }
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(path(name), LinkOption.NOFOLLOW_LINKS);
    }

    private static final class OpenFile implements File {
        private final Path path;
        private final FileChannel channel;
        private final FileWatch watch;

        OpenFile(Path path, FileChannel channel, FileWatch watch) {
            this.watch = watch;
            this.path = path;
            this.channel = channel;
            watch.opened(channel, path);
        }

        void fill(long size) {
            ByteBuffer zeros = ZEROS.duplicate();
            for (long at = 0; at < size; at += zeros.limit()) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), size - at));
                write(at, zeros);
                if (at + FILL < size) {
                    force();
                }
            }
        }

        @Override
        public void write(long position, ByteBuffer... buffers) {
            boolean interrupted = Thread.interrupted();
            try {
                long at = position;
                for (ByteBuffer buffer : buffers) {
                    while (buffer.hasRemaining()) {
                        at += channel.write(buffer, at);
                    }
                }
            } catch (IOException e) {
                throw refused(path, ", written at offset " + position, e);
            } finally {
                restoreInterrupt(interrupted);
            }
        }

        @Override
        public int read(long position, ByteBuffer target) {
            boolean interrupted = Thread.interrupted();
            try {
                int start = target.position();
                while (target.hasRemaining()) {
                    if (channel.read(target, position + target.position() - start) < 0) {
                        break;
                    }
                }
                return target.position() - start;
            } catch (IOException e) {
                throw refused(path, ", read at offset " + position, e);
            } finally {
                restoreInterrupt(interrupted);
            }
        }

        @Override
        public long size() {
            boolean interrupted = Thread.interrupted();
            try {
                return channel.size();
            } catch (IOException e) {
                throw refused(path, e);
            } finally {
                restoreInterrupt(interrupted);
            }
        }

        @Override
        public void force() {
            boolean interrupted = Thread.interrupted();
            try {
                channel.force(false);
            } catch (IOException e) {
                throw refused(path, e);
            } finally {
                restoreInterrupt(interrupted);
            }
        }

        @Override
        public void close() {
            watch.closed(channel);
            try {
                channel.close();
            } catch (IOException e) {
                throw refused(path, e);
            }
        }
    }
}
