package io.muster.testing.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Silently corrupts stored data: flipped bits, unreadable sectors and misdirected past writes. The page cache shows the
 * corrupted content.
 *
 * <p>Any position can be damaged. {@link #proven} chooses one that a later batch proves durable, and the swarm uses
 * only those. Damage to the last durable batch looks like a torn write and is truncated; only the leader's record of
 * acknowledgements can reveal that loss.
 */
public final class DiskDamage {
    private static final int TRIES = 20;

    private final SimDisk disk;
    private final Counts counts;

    /** The file, offset and length of a completed write. */
    public record Place(String file, int position, int bytes) {}

    DiskDamage(SimDisk disk, Counts counts) {
        this.disk = disk;
        this.counts = counts;
    }

    private SimFile demand(String name) {
        SimFile file = disk.files().get(name);
        if (file == null) {
            throw new IllegalArgumentException(
                    "no file " + name + "; the files are " + disk.files().keySet());
        }
        return file;
    }

    /** Returns the names of the files in the data directory, sorted so that log segments go from oldest to newest. */
    public List<String> files() {
        return List.copyOf(disk.files().keySet());
    }

    /** Returns the size of a file in bytes. */
    public int size(String file) {
        return demand(file).size();
    }

    /** Corrupts a file by flipping bit number {@code bit}, from 0 to 7, of the byte at offset {@code position}. */
    public void flip(String file, int position, int bit) {
        counts.add("disk: bits flipped");
        demand(file).flip(position, bit);
    }

    /** Makes the sector at a file offset unreadable until it is overwritten. */
    public void makeUnreadable(String file, int position) {
        counts.add("disk: sectors gone bad");
        demand(file).makeUnreadable(position);
    }

    /**
     * Simulates a misdirected write. Copies the bytes of a completed write to the given file and offset, and zeroes
     * their original location.
     */
    public void misplace(Place write, String file, int position) {
        counts.add("disk: writes misdirected");
        SimFile from = demand(write.file);
        byte[] bytes = from.stored(write.position, write.bytes);
        from.corrupt(write.position, new byte[write.bytes]);
        demand(file).corrupt(position, bytes);
    }

    /**
     * Chooses a random position in the log as the target of a misdirected write, or returns empty if none was found.
     * The position never overlaps the last fsynced batch of records. Recovery would mistake damage in that batch for a
     * write torn by a crash.
     */
    public Optional<Place> otherPlace(Place write, SplittableRandom random) {
        List<String> segments = segments();
        for (int i = 0; i < TRIES; i++) {
            String name = segments.get(random.nextInt(segments.size()));
            SimFile file = demand(name);
            if (file.size() < write.bytes) {
                continue;
            }
            int block = 512;
            int position = random.nextInt((file.size() - write.bytes) / block + 1) * block;
            boolean same = name.equals(write.file) && Math.abs(position - write.position) < write.bytes;
            if (!same && file.isOlderThan(disk.epoch(), position, write.bytes)) {
                return Optional.of(new Place(name, position, write.bytes));
            }
        }
        return Optional.empty();
    }

    /**
     * Chooses a random log write to corrupt, or returns empty if none is suitable. Only writes that precede the last
     * fsynced batch are chosen, because the later batch proves to recovery that they were complete. Recovery would
     * mistake damage in the last batch for a write torn by a crash, and would truncate the log.
     */
    public Optional<Place> proven(SplittableRandom random) {
        List<Place> places = new ArrayList<>();
        for (String name : segments()) {
            List<SimFile.SyncedWrite> syncedWrites = demand(name).syncedWrites();
            List<SimFile.SyncedWrite> newest = syncedWrites.stream()
                    .filter(write -> write.epoch() >= disk.epoch())
                    .toList();
            for (SimFile.SyncedWrite write : syncedWrites) {
                // In a reused segment, the last batch may overlap older writes.
                if (newest.stream().noneMatch(each -> each.overlaps(write.position(), write.bytes()))) {
                    places.add(new Place(name, write.position(), write.bytes()));
                }
            }
        }
        return places.isEmpty() ? Optional.empty() : Optional.of(places.get(random.nextInt(places.size())));
    }

    private List<String> segments() {
        return disk.files().entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(name -> name.endsWith(".seg"))
                .toList();
    }
}
