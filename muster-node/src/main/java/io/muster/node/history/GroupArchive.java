package io.muster.node.history;

import io.muster.log.LogDevice;
import io.muster.raft.Entry;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The retained files of one group. The maintenance thread changes them, and any thread may list them. */
final class GroupArchive {
    private static final int FILE_BYTES = 1 << 20;

    final NavigableMap<Long, RetainedFile> states = new ConcurrentSkipListMap<>();
    final NavigableMap<Long, RetainedFile> entries = new ConcurrentSkipListMap<>();
    final LogDevice device;
    final String prefix;

    private final AtomicLong bytes = new AtomicLong();

    // The file that takes the next entries. That of an earlier process may end with a torn record, so it is never
    // continued.
    private @Nullable RetainedFile open;

    GroupArchive(LogDevice device, String prefix) {
        this.device = device;
        this.prefix = prefix;
    }

    long bytes() {
        return bytes.get();
    }

    /** Returns the index of the last retained entry, or 0. */
    long lastIndex() {
        return entries.isEmpty() ? 0 : entries.lastEntry().getValue().last();
    }

    @Nullable
    RetainedFile holding(long index) {
        Map.Entry<Long, RetainedFile> found = entries.floorEntry(index);
        return found == null || found.getValue().last() < index ? null : found.getValue();
    }

    void add(RetainedFile file) {
        RetainedFile replaced = (file.state() ? states : entries).put(file.first(), file);
        bytes.addAndGet(file.bytes() - (replaced == null ? 0 : replaced.bytes()));
        open = null;
        if (replaced != null && !replaced.path().equals(file.path())) {
            deleteIfPresent(replaced.path());
        }
    }

    /** Appends entries. A name never promises more than is durable, because the file is renamed after its fsync. */
    void append(List<Entry> added, long build) {
        long first = added.getFirst().index();
        RetainedFile before = open != null && open.last() + 1 == first && open.bytes() < FILE_BYTES
                ? open
                : new RetainedFile(prefix, false, first, first - 1, 0, build, false, 0);
        open = null;
        RetainedFile after = before.with(added);
        ByteBuffer records = ByteBuffer.allocate((int) (after.bytes() - before.bytes()));
        added.forEach(entry -> RecordFormat.put(entry, 0, records));
        String path = before.bytes() == 0 ? temporary("entries") : before.path();
        try (LogDevice.File file = before.bytes() == 0 ? create(path) : device.open(path)) {
            file.write(before.bytes(), records.flip());
            file.force();
        }
        device.rename(path, after.path());
        add(after);
        open = after;
        device.forceDirectory(RetainedFile.DIRECTORY);
    }

    String temporary(String kind) {
        return RetainedFile.DIRECTORY + "/" + prefix + "-" + kind + ".tmp";
    }

    LogDevice.File create(String path) {
        deleteIfPresent(path);
        return device.create(path, 0);
    }

    void deleteIfPresent(String path) {
        if (device.exists(path)) {
            device.delete(path);
        }
    }

    /** Deletes what no state since the time {@code cutoff} needs. */
    void expire(long cutoff) {
        long needed = states.values().stream()
                .takeWhile(state -> state.millis() <= cutoff)
                .mapToLong(RetainedFile::last)
                .max()
                .orElse(0);
        states.headMap(needed).values().forEach(this::delete);
        entries.values().stream()
                .takeWhile(file -> file.last() <= needed)
                .toList()
                .forEach(this::delete);
    }

    /** Deletes the oldest file, and returns false if there is none. */
    boolean deleteOldest() {
        Optional<RetainedFile> oldest = Stream.of(entries, states)
                .flatMap(files -> files.values().stream().limit(1))
                .min(Comparator.comparingLong(RetainedFile::last));
        oldest.ifPresent(this::delete);
        return oldest.isPresent();
    }

    void clear() {
        states.values().forEach(this::delete);
        entries.values().forEach(this::delete);
    }

    private void delete(RetainedFile file) {
        deleteIfPresent(file.path());
        (file.state() ? states : entries).remove(file.first());
        bytes.addAndGet(-file.bytes());
        open = file.equals(open) ? null : open;
    }
}
