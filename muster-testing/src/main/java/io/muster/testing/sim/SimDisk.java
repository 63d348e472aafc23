package io.muster.testing.sim;

import io.muster.log.LogDevice;
import io.muster.log.MemoryDevice;
import io.muster.log.NoSpaceException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The simulated disk of one node, below the production log. A process crash preserves its page cache. A power loss
 * keeps, loses or tears each operation that was not fsynced, independently. File creation, renaming and deletion
 * likewise become durable with the fsync of their directory. The disk can fail fsyncs, writes and reads, fill up,
 * misdirect a write, and crash the machine at a chosen operation. {@link DiskDamage} corrupts stored data;
 * {@link #wipe} and {@link #restore} replace the whole directory.
 */
public final class SimDisk implements LogDevice {
    /** The effect of a crash on operations that were not fsynced. */
    public enum Loss {
        /** The crash loses no unsynced writes, because only the process died and the page cache survives. */
        NONE,
        /** In the crash, each unsynced disk operation is randomly kept, lost or partly written. */
        RANDOM,
        /** The crash loses all disk operations that were not fsynced. */
        ALL
    }

    /**
     * A copy of the data directory, as a backup or the snapshot of a virtual machine holds it.
     *
     * @param files the files by name, including their unsynced content
     */
    public record Image(Map<String, SimFile> files) {}

    private record Change(
            @Nullable String removed, @Nullable String added, SimFile file) {}

    /**
     * The files on which the log does not rely. A node replaces each as a whole, so it may go on after a failed fsync.
     */
    private static final Pattern SIDE_FILES = Pattern.compile("(builds|promises|code-outlines)[^/]*");

    /** No replica depends on the files in this directory, so a node may continue after their failures. */
    private static final String HISTORY = "history";

    /** Begins the names of the files that meet no fault and draw no random number, so that seeds keep their runs. */
    private static final String OUTCOMES = "outcomes-";

    static final String IO_ERROR = "input/output error";

    private LogDevice outcomes = new MemoryDevice();
    private final SplittableRandom random;
    private final Counts counts;
    private final Consumer<Failpoint> passing;
    private SortedMap<String, SimFile> names = new TreeMap<>();
    private final TreeMap<String, SimFile> durableNames = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();
    private final DiskFaults faults = new DiskFaults();
    private long crashCountdown = -1;
    private boolean full;
    private boolean locked;
    // The number of log batches fsynced so far.
    private long epoch;
    private @Nullable String broken;

    /**
     * Creates an empty disk.
     *
     * @param random decides which unsynced operations survive a power loss
     * @param passing called before each operation; it may throw to crash the machine at that point
     */
    public SimDisk(SplittableRandom random, Counts counts, Consumer<Failpoint> passing) {
        this.random = random;
        this.counts = counts;
        this.passing = passing;
    }

    /** Arranges for the simulated machine to crash after the given number of further disk operations. */
    public void crashAfter(long operations) {
        crashCountdown = operations;
    }

    /** Returns the controls for failing upcoming operations. */
    public DiskFaults faults() {
        return faults;
    }

    /** Returns the controls for corrupting stored data. */
    public DiskDamage damage() {
        return new DiskDamage(this, counts);
    }

    /** Empties the data directory, as if the disk were replaced. The node must be stopped. */
    public void wipe() {
        demandUnused();
        counts.add("disk: directories wiped");
        names.clear();
        outcomes = new MemoryDevice();
        durableNames.clear();
        changes.clear();
    }

    /** Returns a copy of the data directory for {@link #restore}. The node must be stopped. */
    public Image snapshot() {
        demandUnused();
        return new Image(copy(names));
    }

    /** Rolls the data directory back to an earlier copy. The node must be stopped. */
    public void restore(Image image) {
        demandUnused();
        counts.add("disk: directories rolled back");
        changes.clear();
        names = copy(image.files);
        outcomes = new MemoryDevice();
        durableNames.clear();
        durableNames.putAll(names);
    }

    private void demandUnused() {
        if (locked) {
            throw new IllegalStateException("the node that uses this directory must be stopped first");
        }
    }

    private static SortedMap<String, SimFile> copy(Map<String, SimFile> files) {
        TreeMap<String, SimFile> copies = new TreeMap<>();
        files.forEach((name, file) -> copies.put(name, file.copy()));
        return copies;
    }

    /** Sets whether the disk is full, so that files can be neither created nor extended. */
    public void full(boolean isFull) {
        full = isFull;
    }

    /** Locks the data directory, or returns false if another process holds the lock. */
    boolean lock() {
        boolean free = !locked;
        locked = true;
        if (free) {
            broken = null;
        }
        return free;
    }

    /** Releases the lock on the data directory, as a process exit does. */
    void unlock() {
        locked = false;
    }

    /** Cancels the I/O errors and the crash that are planned for this disk, and ends any disk-full condition. */
    public void repair() {
        crashCountdown = -1;
        faults.clear();
        full = false;
    }

    /**
     * Returns a description of the first failed fsync or partial log write since the node started, or null if there was
     * none. After such a failure, the node must not assume that its writes are durable.
     */
    @Nullable
    String broken() {
        return broken;
    }

    private UncheckedIOException breaks(String what) {
        if (broken == null) {
            broken = what;
        }
        return refusal(what);
    }

    /** Returns the files on this disk by name, reflecting creations, renames and deletions not yet fsynced. */
    Map<String, SimFile> files() {
        return names;
    }

    /** Returns the number of fsyncs so far that made a batch of log records durable. */
    long epoch() {
        return epoch;
    }

    /**
     * Simulates the effect of a crash on this disk. {@code loss} decides whether the operations that were not fsynced
     * are all kept, all lost, or kept at random.
     */
    public void stop(Loss loss) {
        crashCountdown = -1;
        if (loss == Loss.NONE) {
            return;
        }
        outcomes = loss == Loss.RANDOM ? outcomes : new MemoryDevice();
        for (Change change : changes) {
            boolean kept = loss == Loss.RANDOM && random.nextBoolean();
            counts.add(kept ? "disk: names kept unforced" : "disk: names lost");
            if (kept && (change.removed == null || durableNames.containsKey(change.removed))) {
                carryOut(change);
            }
        }
        changes.clear();
        names = new TreeMap<>(durableNames);
        for (SimFile file : names.values()) {
            file.lose(loss, random, counts);
        }
    }

    private void carryOut(Change change) {
        SimFile file = change.file;
        if (change.removed != null) {
            SimFile moved = durableNames.remove(change.removed);
            file = moved == null ? file : moved;
        }
        if (change.added != null) {
            durableNames.put(change.added, file);
        }
    }

    /**
     * Crashes the simulated machine if a crash is planned for the disk operation that is about to run. {@code place}
     * identifies the kind of operation.
     */
    private void operation(Failpoint place) {
        passing.accept(place);
        if (crashCountdown == 0) {
            crashCountdown = -1;
            counts.add("disk: crashes inside an operation");
            throw new SimCrash(place.label());
        }
        if (crashCountdown > 0) {
            crashCountdown--;
        }
    }

    static UncheckedIOException refusal(String what) {
        return new UncheckedIOException(new IOException(what));
    }

    private static NoSpaceException noSpace(String name) {
        return new NoSpaceException(name + ": no space left on device", new IOException("no space left on device"));
    }

    private SimFile demand(String name) {
        SimFile file = names.get(name);
        if (file == null) {
            throw refusal(name + ": no such file");
        }
        return file;
    }

    @Override
    public List<String> list(String directory) {
        List<String> found = new ArrayList<>();
        for (String name : names.keySet()) {
            if (directoryOf(name).equals(directory)) {
                found.add(name.substring(directory.isEmpty() ? 0 : directory.length() + 1));
            }
        }
        return found;
    }

    private static String directoryOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    @Override
    public File create(String name, long size) {
        if (name.startsWith(OUTCOMES)) {
            return outcomes.create(name, size);
        }
        operation(Failpoint.creating(name));
        if (names.containsKey(name)) {
            throw refusal(name + ": file exists");
        }
        if (full && size > 0) {
            counts.add("disk: files refused on a full disk");
            if (random.nextBoolean()) {
                // Only part of the file fits. It remains until it is deleted.
                SimFile part = new SimFile(random.nextInt((int) size / 512) * 512);
                names.put(name, part);
                changes.add(new Change(null, name, part));
            }
            throw noSpace(name);
        }
        SimFile file = new SimFile((int) size);
        names.put(name, file);
        changes.add(new Change(null, name, file));
        return new Handle(name, file, Failpoint.writing(name));
    }

    @Override
    public File open(String name) {
        return name.startsWith(OUTCOMES)
                ? outcomes.open(name)
                : new Handle(name, demand(name), Failpoint.overwriting(name));
    }

    @Override
    public void rename(String from, String to) {
        operation(Failpoint.renaming(from, to));
        SimFile file = demand(from);
        names.remove(from);
        names.put(to, file);
        changes.add(new Change(from, to, file));
    }

    @Override
    public void delete(String name) {
        operation(Failpoint.deleting(name));
        SimFile file = demand(name);
        names.remove(name);
        changes.add(new Change(name, null, file));
    }

    @Override
    public void forceDirectory(String directory) {
        operation(Failpoint.forcingDirectory(directory));
        if (faults.takeDirectoryForce()) {
            counts.add("disk: forces of directories failed");
            String last = changes.isEmpty()
                    ? ""
                    : Objects.requireNonNullElse(changes.getLast().added, changes.getLast().removed);
            if (directory.isEmpty() && SIDE_FILES.matcher(last).matches()) {
                throw refusal(".: " + IO_ERROR);
            }
            if (directory.equals(HISTORY)) {
                throw refusal(directory + ": " + IO_ERROR);
            }
            throw breaks((directory.isEmpty() ? "." : directory) + ": " + IO_ERROR);
        }
        List<Change> others = new ArrayList<>();
        for (Change change : changes) {
            String name = change.added != null ? change.added : change.removed;
            if (name != null && directoryOf(name).equals(directory)) {
                carryOut(change);
            } else {
                others.add(change);
            }
        }
        changes.clear();
        changes.addAll(others);
    }

    @Override
    public boolean exists(String name) {
        return outcomes.exists(name) || names.containsKey(name) || holds(names, name) || holds(durableNames, name);
    }

    private static boolean holds(Map<String, SimFile> files, String directory) {
        return files.keySet().stream().anyMatch(file -> directoryOf(file).equals(directory));
    }

    private final class Handle implements File {
        private final String name;
        private final SimFile file;
        private final Failpoint writing;
        private final Failpoint reading;
        private final Failpoint forcing;

        Handle(String name, SimFile file, Failpoint writing) {
            this.name = name;
            this.file = file;
            this.writing = writing;
            reading = Failpoint.reading(name);
            forcing = Failpoint.forcing(name);
        }

        @Override
        public void write(long position, ByteBuffer... buffers) {
            boolean footer = writing == Failpoint.WRITE_BATCH && Failpoint.isFooter(buffers[0]);
            operation(footer ? Failpoint.WRITE_FOOTER : writing);
            DiskFaults.WriteFailure failure = faults.takeWrite();
            if (failure == null && full && position + total(buffers) > file.size()) {
                failure = DiskFaults.WriteFailure.NO_SPACE;
            }
            DiskFaults.Misdirection wrong =
                    writing == Failpoint.WRITE_BATCH && !footer && !isHistory() ? faults.takePlace() : null;
            if (failure != null) {
                writePrefix(position, failure, buffers);
            } else if (wrong != null) {
                counts.add("disk: writes misdirected");
                write(demand(wrong.file()), wrong.position(), buffers);
            } else {
                write(file, position, buffers);
            }
        }

        private void write(SimFile to, long position, ByteBuffer... buffers) {
            long at = position;
            for (ByteBuffer buffer : buffers) {
                int bytes = buffer.remaining();
                to.write((int) at, buffer);
                at += bytes;
            }
        }

        private boolean isHistory() {
            return directoryOf(name).equals(HISTORY);
        }

        private static int total(ByteBuffer... buffers) {
            int total = 0;
            for (ByteBuffer buffer : buffers) {
                total += buffer.remaining();
            }
            return total;
        }

        private void writePrefix(long position, DiskFaults.WriteFailure failure, ByteBuffer... buffers) {
            int total = total(buffers);
            int left = random.nextInt(total);
            counts.add("disk: writes cut short");
            long at = position;
            for (ByteBuffer buffer : buffers) {
                int bytes = Math.min(left, buffer.remaining());
                if (bytes > 0) {
                    file.write((int) at, buffer.slice(buffer.position(), bytes));
                    at += bytes;
                    left -= bytes;
                }
            }
            String what = name + ": write of " + total + " bytes at " + position + ": ";
            if (writing == Failpoint.WRITE_BATCH && !isHistory()) {
                breaks(what + failure);
            }
            throw failure == DiskFaults.WriteFailure.NO_SPACE ? noSpace(name) : refusal(what + IO_ERROR);
        }

        @Override
        public int read(long position, ByteBuffer target) {
            operation(reading);
            boolean sector = file.isUnreadable((int) position, file.readable((int) position, target.remaining()));
            if (sector || faults.takeRead()) {
                counts.add(sector ? "disk: reads of a bad sector" : "disk: reads failed");
                throw refusal(name + ": read of " + target.remaining() + " bytes at " + position + ": " + IO_ERROR);
            }
            return file.read((int) position, target);
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void force() {
            operation(forcing);
            DiskFaults.ForceFailure failure = faults.takeForce();
            if (failure != null) {
                counts.add("disk: forces failed");
                counts.add("disk: forces failed, " + failure);
                file.failForce(failure);
                throw SIDE_FILES.matcher(name).matches() || isHistory()
                        ? refusal(name + ": " + IO_ERROR)
                        : breaks(name + ": " + IO_ERROR);
            }
            if (forcing == Failpoint.FORCE_BATCH && file.hasUnsyncedBatch()) {
                epoch++;
                file.force(epoch);
            } else {
                // No later batch proves this write durable yet.
                file.force(epoch + 1);
            }
        }

        @Override
        public void close() {
            // Closing does not fsync.
        }
    }
}
