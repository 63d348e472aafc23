package io.muster.testing.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One simulated file: its cached content, its durable content, and the ordered writes between the two. A 512-byte
 * sector is written atomically.
 */
final class SimFile {
    private static final int SECTOR = 512;

    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Pending(int position, byte[] bytes) {}

    /**
     * The offset and length of a durable write. {@code epoch} is the sequence number of the fsync that made it durable.
     */
    record SyncedWrite(int position, int bytes, long epoch) {
        boolean overlaps(int from, int length) {
            return position < from + length && from < position + bytes;
        }
    }

    private byte[] cache;
    private byte[] stored;
    private final List<Pending> pending = new ArrayList<>();
    private final List<SyncedWrite> syncedWrites = new ArrayList<>();
    private final BitSet unreadable = new BitSet();
    // The size at the last fsync. A crash may lose anything beyond it.
    private int forcedSize;
    private boolean grows;

    SimFile(int size) {
        cache = new byte[size];
        stored = new byte[size];
        grows = size == 0;
    }

    int size() {
        return cache.length;
    }

    /** Returns a copy in which all content, including unsynced writes, is durable. */
    SimFile copy() {
        SimFile copy = new SimFile(0);
        copy.cache = cache.clone();
        copy.stored = cache.clone();
        copy.forcedSize = cache.length;
        copy.grows = grows;
        return copy;
    }

    void write(int position, ByteBuffer source) {
        int bytes = source.remaining();
        if (position < 0 || position > cache.length || (position + bytes > cache.length && !grows)) {
            throw SimDisk.refusal("write of " + bytes + " bytes at " + position + " in a file of " + cache.length);
        }
        if (position + bytes > cache.length) {
            cache = Arrays.copyOf(cache, position + bytes);
            stored = Arrays.copyOf(stored, position + bytes);
        }
        byte[] copy = new byte[bytes];
        source.get(copy);
        System.arraycopy(copy, 0, cache, position, bytes);
        pending.add(new Pending(position, copy));
        if (!unreadable.isEmpty() && bytes > 0) {
            // A disk remaps a bad sector when it is written.
            unreadable.clear(position / SECTOR, (position + bytes - 1) / SECTOR + 1);
        }
    }

    /** Returns how many of the wanted bytes lie before the end of the file. */
    int readable(int position, int wanted) {
        return Math.max(0, Math.min(wanted, cache.length - position));
    }

    /** Returns whether the range contains a bad sector. */
    boolean isUnreadable(int position, int bytes) {
        int bad = unreadable.nextSetBit(position / SECTOR);
        return bad >= 0 && bad * SECTOR < position + bytes;
    }

    int read(int position, ByteBuffer target) {
        int bytes = readable(position, target.remaining());
        target.put(cache, Math.min(position, cache.length), bytes);
        return bytes;
    }

    /**
     * Returns whether the last write to this file holds log records and has not been synced. The log pads such writes
     * to whole sectors, so the length tells them apart from the write that erases a segment's footer.
     */
    boolean hasUnsyncedBatch() {
        return !pending.isEmpty() && pending.getLast().bytes.length % SECTOR == 0;
    }

    void force(long epoch) {
        for (Pending each : pending) {
            System.arraycopy(each.bytes, 0, stored, each.position, each.bytes.length);
            syncedWrites.add(new SyncedWrite(each.position, each.bytes.length, epoch));
        }
        pending.clear();
        forcedSize = cache.length;
    }

    /**
     * Simulates a failed fsync. Depending on {@code kind}, the unsynced writes are discarded, become durable anyway, or
     * stay in the cache without becoming durable.
     */
    void failForce(DiskFaults.ForceFailure kind) {
        for (Pending each : pending) {
            int at = each.position;
            switch (kind) {
                case PAGES_DROPPED -> System.arraycopy(stored, at, cache, at, each.bytes.length);
                case PAGES_WRITTEN -> System.arraycopy(each.bytes, 0, stored, at, each.bytes.length);
                case PAGES_MARKED_CLEAN -> {}
            }
        }
        pending.clear();
    }

    void lose(SimDisk.Loss loss, SplittableRandom random, Counts counts) {
        boolean losesAll = loss == SimDisk.Loss.ALL;
        for (Pending each : pending) {
            int fate = losesAll ? 1 : random.nextInt(3);
            switch (fate) {
                case 0 -> {
                    counts.add("disk: writes kept unforced");
                    System.arraycopy(each.bytes, 0, stored, each.position, each.bytes.length);
                }
                case 1 -> counts.add("disk: writes lost");
                default -> {
                    counts.add("disk: writes torn");
                    tear(each, random);
                }
            }
        }
        int unforced = stored.length - forcedSize;
        if (unforced > 0 && (losesAll || random.nextBoolean())) {
            int kept = losesAll ? 0 : random.nextInt(unforced / SECTOR + 1) * SECTOR;
            stored = Arrays.copyOf(stored, forcedSize + kept);
        }
        if (!pending.isEmpty() || cache.length != stored.length || !Arrays.equals(cache, stored)) {
            cache = stored.clone();
        }
        pending.clear();
        forcedSize = stored.length;
    }

    /** Simulates a write torn by a power loss: only a random subset of its sectors becomes durable. */
    private void tear(Pending write, SplittableRandom random) {
        int end = write.position + write.bytes.length;
        for (int from = write.position; from < end; from = (from / SECTOR + 1) * SECTOR) {
            int to = Math.min(end, (from / SECTOR + 1) * SECTOR);
            if (random.nextBoolean()) {
                System.arraycopy(write.bytes, from - write.position, stored, from, to - from);
            }
        }
    }

    /** Returns the fsynced writes in order. */
    List<SyncedWrite> syncedWrites() {
        return syncedWrites;
    }

    /**
     * Returns whether no recent write overlaps the given byte range. A write is recent if it has not been fsynced, or
     * if the sequence number of its fsync is at least {@code epoch}.
     */
    boolean isOlderThan(long epoch, int position, int bytes) {
        return pending.stream()
                        .noneMatch(each ->
                                each.position < position + bytes && position < each.position + each.bytes.length)
                && syncedWrites.stream().noneMatch(each -> each.epoch >= epoch && each.overlaps(position, bytes));
    }

    /**
     * Flips one bit of the file's durable content. The bit also changes in the page cache, unless an unsynced write has
     * overwritten that byte.
     */
    void flip(int position, int bit) {
        byte[] flipped = {(byte) (stored[position] ^ 1 << bit)};
        corrupt(position, flipped);
    }

    void makeUnreadable(int position) {
        unreadable.set(position / SECTOR);
    }

    /** Returns the given byte range as it is stored on disk, ignoring writes that have not been fsynced. */
    byte[] stored(int position, int bytes) {
        return Arrays.copyOfRange(stored, position, position + bytes);
    }

    /** Silently corrupts the durable content and its cached copy. */
    void corrupt(int position, byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            int at = position + i;
            stored[at] = bytes[i];
            if (pending.stream().noneMatch(each -> each.position <= at && at < each.position + each.bytes.length)) {
                cache[at] = bytes[i];
            }
        }
    }
}
