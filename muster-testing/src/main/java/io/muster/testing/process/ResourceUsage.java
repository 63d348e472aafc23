package io.muster.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The threads and file descriptors that a process holds. Two kinds of descriptors vary with the load and are not
 * counted: existing files, such as log segments, and open client connections.
 *
 * @param threads all threads
 * @param descriptors sockets, pipes, selectors and deleted files
 */
record ResourceUsage(int threads, int descriptors) {
    private static final int LOCAL = 1;
    private static final int STATE = 3;
    private static final int INODE = 9;
    private static final String ESTABLISHED = "01";

    /**
     * Counts the threads and file descriptors of a process, excluding open client connections to its HTTP {@code port}.
     * Returns empty if the process has exited or the system is not Linux.
     */
    static Optional<ResourceUsage> of(long pid, int port) {
        Path process = Path.of("/proc", Long.toString(pid));
        try (Stream<Path> tasks = Files.list(process.resolve("task"));
                Stream<Path> open = Files.list(process.resolve("fd"))) {
            Set<String> calls = calls(process, port);
            long held = open.filter(descriptor -> counts(descriptor, calls)).count();
            return Optional.of(new ResourceUsage((int) tasks.count(), (int) held));
        } catch (IOException | UncheckedIOException unknown) {
            return Optional.empty();
        }
    }

    private static boolean counts(Path descriptor, Set<String> calls) {
        try {
            Path target = Files.readSymbolicLink(descriptor);
            return !Files.exists(target) && !calls.contains(target.toString());
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    /**
     * Returns the sockets of established connections to the HTTP port, which the leak check ignores. A socket that the
     * client has closed but the server has not is no longer established. The leak check therefore counts such a socket.
     */
    private static Set<String> calls(Path process, int port) throws IOException {
        String end = String.format(Locale.ROOT, ":%04X", port);
        Set<String> sockets = new HashSet<>();
        for (String family : List.of("tcp", "tcp6")) {
            Path table = process.resolve("net").resolve(family);
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] columns = line.strip().split("\\s+", -1);
                if (columns[LOCAL].endsWith(end) && columns[STATE].equals(ESTABLISHED)) {
                    sockets.add("socket:[" + columns[INODE] + "]");
                }
            }
        }
        return sockets;
    }

    boolean within(ResourceUsage most) {
        return threads <= most.threads && descriptors <= most.descriptors;
    }

    ResourceUsage plus(int more) {
        return new ResourceUsage(threads + more, descriptors + more);
    }

    @Override
    public String toString() {
        return threads + " threads and " + descriptors + " descriptors";
    }
}
