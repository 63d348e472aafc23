package io.muster.testing.process.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A small in-memory file system mounted on a directory. Requires Linux and permission to mount. */
public final class SmallDisk implements AutoCloseable {
    private final Path directory;

    private SmallDisk(Path directory) {
        this.directory = directory;
    }

    /**
     * Mounts a small in-memory file system (tmpfs), which a test can fill to simulate a full disk.
     *
     * @param directory the mount point, created if it does not exist
     * @param megabytes the capacity of the file system
     * @return the disk, which the caller must close, or empty if mounting failed, for example for lack of permission
     */
    public static Optional<SmallDisk> mount(Path directory, int megabytes) {
        try {
            Files.createDirectories(directory);
            String size = "size=" + megabytes + "m";
            return run("mount", "-t", "tmpfs", "-o", size, "muster-small-disk", directory.toString())
                    ? Optional.of(new SmallDisk(directory))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String _ = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.onExit().join().exitValue() == 0;
    }

    /**
     * Returns the mount point.
     *
     * @return the directory
     */
    public Path directory() {
        return directory;
    }

    /** Unmounts the file system and discards its content. */
    @Override
    public void close() {
        try {
            if (!run("umount", "-l", directory.toString())) {
                throw new IOException("umount failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unmount " + directory, e);
        }
    }
}
