package io.muster.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory device that simulates power loss. A crash keeps or loses each unsynced 512-byte sector independently,
 * and likewise each create, rename and delete in an unsynced directory. Operations can also be made to fail.
 */
public final class CrashDevice implements LogDevice {
    private static final int SECTOR = 512;

    /** The kinds of operations that can fail. */
    public enum Op {
        CREATE,
        WRITE,
        FORCE,
        RENAME,
        DELETE,
        FORCE_DIRECTORY
    }

    /** Thrown at a simulated crash; only the test may catch it. */
    public static final class Crash extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** Decides before each operation whether it fails. */
    public interface Fault {
        /** Throws to make the operation fail; it was not carried out. */
        void before(Op op, String name);
    }

    /** A directory change that has not been synced. */
    private record Change(
            @Nullable String removed, @Nullable String added, Content content) {}

    private static final class Content {
        byte[] bytes;
        byte[] durable;
        final BitSet dirty = new BitSet();
        /** Whether the file was created empty, and grows with its writes. */
        final boolean grows;

        Content(byte[] bytes, byte[] durable, boolean grows) {
            this.grows = grows;
            this.bytes = bytes;
            this.durable = durable;
        }

        void settle(RandomGenerator random, int keepOf8) {
            for (int sector = dirty.nextSetBit(0); sector >= 0; sector = dirty.nextSetBit(sector + 1)) {
                if (random.nextInt(8) < keepOf8) {
                    forceSector(sector);
                }
            }
            if (durable.length < bytes.length && random.nextInt(8) < keepOf8) {
                durable = Arrays.copyOf(durable, bytes.length); // The new size survived, but the data did not.
            }
            bytes = durable.clone();
            dirty.clear();
        }

        void force() {
            for (int sector = dirty.nextSetBit(0); sector >= 0; sector = dirty.nextSetBit(sector + 1)) {
                forceSector(sector);
            }
            dirty.clear();
        }

        void write(int at, ByteBuffer source) {
            int length = source.remaining();
            if (at > bytes.length || (at + length > bytes.length && !grows)) {
                throw new AssertionError("write of " + length + " at " + at + " behind the end " + bytes.length);
            }
            if (at + length > bytes.length) {
                bytes = Arrays.copyOf(bytes, at + length);
            }
            source.get(bytes, at, length);
            dirty.set(at / SECTOR, (at + length + SECTOR - 1) / SECTOR);
        }

        private void forceSector(int sector) {
            int from = sector * SECTOR;
            int to = Math.min(from + SECTOR, bytes.length);
            if (to > durable.length) {
                durable = Arrays.copyOf(durable, to);
            }
            System.arraycopy(bytes, from, durable, from, to - from);
        }
    }

    private TreeMap<String, Content> names = new TreeMap<>();
    private TreeMap<String, Content> durableNames = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> directories = new TreeSet<>();
    private Fault fault = (op, name) -> {};
    private int operations;
    private int crashAt = Integer.MAX_VALUE;
    private boolean forgetOnFailedForce;
    private long room = Long.MAX_VALUE;
    private long capacity = Long.MAX_VALUE;
    final List<String> trace = new ArrayList<>();

    public void failWith(Fault next) {
        fault = next;
    }

    /** Makes all later operations of a kind fail. */
    public void failAt(Op kind) {
        failWith((op, name) -> {
            if (op == kind) {
                throw refusal("planted");
            }
        });
    }

    /** Returns an I/O error with the given message. */
    public static UncheckedIOException refusal(String what) {
        return new UncheckedIOException(new IOException(what));
    }

    /** Schedules a crash after the given number of modifying operations. */
    public void crashAfter(int more) {
        crashAt = more == Integer.MAX_VALUE ? more : operations + more;
    }

    /** Sets whether a failed fsync marks its pages as clean, as on Linux, so that they are silently lost. */
    public void forgetOnFailedForce(boolean forget) {
        forgetOnFailedForce = forget;
    }

    /** Simulates a power loss. Each unsynced sector survives with a probability of {@code keepOf8} in 8. */
    public void restart(RandomGenerator random, int keepOf8) {
        for (Change change : changes) {
            if (random.nextInt(8) < keepOf8) {
                apply(change);
            }
        }
        changes.clear();
        names = new TreeMap<>(durableNames);
        names.values().forEach(content -> content.settle(random, keepOf8));
        crashAt = Integer.MAX_VALUE;
        fault = (op, name) -> {};
    }

    private void apply(Change change) {
        // Skip the change if the durable name refers to another file, or to none.
        if (change.removed != null && !durableNames.remove(change.removed, change.content)) {
            return;
        }
        if (change.added != null) {
            durableNames.put(change.added, change.content);
        }
    }

    /** Returns the bytes of a file, which the caller may corrupt. */
    public byte[] bytes(String name) {
        return content(name).bytes;
    }

    /** Replaces both the cached and the durable content of a file. */
    public void replace(String name, byte[] bytes) {
        Content content = content(name);
        content.bytes = bytes.clone();
        content.durable = bytes.clone();
        content.dirty.clear();
    }

    /** Removes a file durably. */
    public void lose(String name) {
        names.remove(name);
        durableNames.remove(name);
    }

    /** Returns a copy in which all files are synced. */
    public CrashDevice copy() {
        CrashDevice copy = new CrashDevice();
        names.forEach((name, content) ->
                copy.names.put(name, new Content(content.bytes.clone(), content.bytes.clone(), content.grows)));
        copy.durableNames = new TreeMap<>(copy.names);
        return copy;
    }

    private Content content(String name) {
        Content content = names.get(name);
        if (content == null) {
            throw refusal("no file " + name);
        }
        return content;
    }

    private void step(Op op, String name) {
        if (operations >= crashAt) {
            throw new Crash();
        }
        operations++;
        fault.before(op, name);
        trace.add(op + " " + name);
    }

    @Override
    public List<String> list(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        return names.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .filter(name -> name.indexOf('/') < 0)
                .toList();
    }

    @Override
    public File create(String name, long size) {
        step(Op.CREATE, name);
        if (names.containsKey(name)) {
            throw refusal("exists: " + name);
        }
        Content content = new Content(new byte[(int) size], new byte[(int) size], size == 0);
        names.put(name, content);
        changes.add(new Change(null, name, content));
        directories.add(directoryOf(changes.getLast()));
        return new OpenFile(name, content);
    }

    @Override
    public File open(String name) {
        return new OpenFile(name, content(name));
    }

    @Override
    public void rename(String from, String to) {
        step(Op.RENAME, to);
        Content content = content(from);
        names.remove(from);
        names.put(to, content);
        changes.add(new Change(from, to, content));
    }

    @Override
    public void delete(String name) {
        step(Op.DELETE, name);
        Content content = content(name);
        names.remove(name);
        changes.add(new Change(name, null, content));
    }

    @Override
    public void forceDirectory(String directory) {
        step(Op.FORCE_DIRECTORY, directory);
        List<Change> here = changes.stream()
                .filter(change -> directoryOf(change).equals(directory))
                .toList();
        here.forEach(this::apply);
        changes.removeAll(here);
    }

    private static String directoryOf(Change change) {
        String name = change.added == null ? String.valueOf(change.removed) : change.added;
        return name.contains("/") ? name.substring(0, name.lastIndexOf('/')) : "";
    }

    /** Sets the reported free space, which writes do not reduce. */
    public void room(long bytes) {
        room = bytes;
    }

    @Override
    public long room(String directory) {
        return room;
    }

    /** Sets the reported size of the disk. */
    public void capacity(long bytes) {
        capacity = bytes;
    }

    @Override
    public long capacity(String directory) {
        return capacity;
    }

    @Override
    public boolean exists(String name) {
        return names.containsKey(name) || directories.contains(name);
    }

    private final class OpenFile implements File {
        private final String name;
        private final Content content;
        private boolean open = true;

        OpenFile(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        private void checkOpen() {
            if (!open) {
                throw refusal("closed: " + name);
            }
        }

        @Override
        public void write(long position, ByteBuffer... buffers) {
            checkOpen();
            step(Op.WRITE, name);
            int at = (int) position;
            for (ByteBuffer buffer : buffers) {
                int length = buffer.remaining();
                content.write(at, buffer);
                at += length;
            }
        }

        @Override
        public int read(long position, ByteBuffer target) {
            checkOpen();
            int length = (int) Math.max(0, Math.min(target.remaining(), content.bytes.length - position));
            target.put(content.bytes, length == 0 ? 0 : (int) position, length);
            return length;
        }

        @Override
        public long size() {
            return content.bytes.length;
        }

        @Override
        public void force() {
            checkOpen();
            try {
                step(Op.FORCE, name);
            } catch (UncheckedIOException e) {
                if (forgetOnFailedForce) {
                    content.dirty.clear();
                }
                throw e;
            }
            content.force();
        }

        @Override
        public void close() {
            open = false;
        }
    }
}
