package io.muster.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects that another program has deleted, moved or replaced a file of a data directory. Writes to an open file still
 * succeed then, but the next start would not find them.
 *
 * <p>The watch compares the identity only of open files, because some file systems renumber closed ones. A name is
 * forgotten before the device removes it. Thread-safe, with one thread calling {@link #check}.
 */
final class FileWatch {
    private static final int CLOSED_PER_CHECK = 256;

    private final Set<Path> files = ConcurrentHashMap.newKeySet();
    private final Map<Object, Opened> open = new ConcurrentHashMap<>();
    private Iterator<Path> round = Collections.emptyIterator();
    private volatile long removals;
    private volatile @Nullable String loss;

    private record Opened(Path path, Object key) {}

    /** Starts watching an existing file for removal by another program. Temporary files are ignored. */
    void add(Path path) {
        if (isPermanent(path)) {
            files.add(path);
        }
    }

    /** Watches an open file for replacement by another file of the same name, until {@link #closed} is called. */
    void opened(Object handle, Path path) {
        add(path);
        try {
            Object key = isPermanent(path) ? attributes(path).fileKey() : null;
            if (key != null) {
                open.put(handle, new Opened(path, key));
            }
        } catch (IOException e) {
            // The file is still checked for existence.
        }
    }

    void closed(Object handle) {
        open.remove(handle);
    }

    /** Stops watching a file that the node itself is about to delete or replace. */
    synchronized void forget(Path path) {
        files.remove(path);
        open.values().removeIf(opened -> opened.path.equals(path));
        removals++;
    }

    /** Returns a description of a file that was found deleted, moved or replaced, or null if there is none. */
    @Nullable
    String loss() {
        return loss;
    }

    /**
     * Checks whether another program has deleted, moved or replaced a watched file, and returns a description of the
     * problem, or null if none has been found. Each call checks all open files, but only a limited number of the
     * others, in rotation.
     */
    @Nullable
    String check() {
        for (Map.Entry<Object, Opened> each : open.entrySet()) {
            String fault = fault(each.getValue().path, each.getValue().key);
            if (fault != null && open.containsKey(each.getKey())) {
                loss = fault;
            }
        }
        if (!round.hasNext()) {
            round = files.iterator();
        }
        for (int i = 0; i < CLOSED_PER_CHECK && round.hasNext(); i++) {
            Path path = round.next();
            // The device may have removed the name and created it again during the check.
            long before = removals;
            String fault = files.contains(path) ? fault(path, null) : null;
            if (fault != null && stillWatched(path, before)) {
                loss = fault;
            }
        }
        return loss;
    }

    private synchronized boolean stillWatched(Path path, long removalsBefore) {
        return removals == removalsBefore && files.contains(path);
    }

    private static @Nullable String fault(Path path, @Nullable Object key) {
        try {
            Object found = attributes(path).fileKey();
            return key == null || key.equals(found) ? null : path + " was replaced";
        } catch (NoSuchFileException e) {
            return path + " was deleted or moved";
        } catch (IOException e) {
            // This proves no loss. A failing disk is reported by the next write.
            return null;
        }
    }

    private static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean isPermanent(Path path) {
        String name = path.toString();
        // An operator may delete a kept backup or the history while the node runs.
        return !name.endsWith(".past")
                && !name.endsWith(".backup")
                && !name.endsWith(".tmp")
                && !name.endsWith(".part")
                && !name.endsWith(".bad");
    }
}
