package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Fixtures for the tests of the log. */
final class Logs {
    static final LogOptions SMALL = new LogOptions(32 << 10, 512, true);
    static final LogOwner OWNER = new LogOwner(new UUID(1, 2), "n1", 42);
    static final InstantSource CLOCK = () -> java.time.Instant.EPOCH;

    private Logs() {}

    /** Opens the log of a directory as the node n1. */
    static SegmentedLog open(LogDevice device, LogOptions options, RandomGenerator random) {
        IdentityFile identity = IdentityFile.openOrCreate(device, OWNER, options.blockBytes(), random, CLOCK);
        return SegmentedLog.open(device, identity, options, random, CLOCK);
    }

    static SegmentedLog open(LogDevice device) {
        return open(device, SMALL, new SplittableRandom(device.list("log").hashCode()));
    }

    /**
     * Opens a log and completes its background check.
     *
     * @throws LogDamagedException on damage; if only the background check finds it, a second start must find it too
     */
    static SegmentedLog openAndReadAll(Supplier<SegmentedLog> start, LogDevice device) {
        SegmentedLog log = start.get();
        try {
            readAll(log, device);
            return log;
        } catch (LogDamagedException e) {
            LogDamagedException again = assertThrows(LogDamagedException.class, start::get, e::toString);
            assertEquals(e.file(), again.file());
            throw again;
        }
    }

    /** Runs the background check to its end. */
    static void readAll(SegmentedLog log, LogDevice device) {
        for (int i = device.list(SegmentFiles.DIRECTORY).size(); i >= 0; i--) {
            log.prepare();
        }
    }

    static List<Entry> entries(long from, long to, long term, int bytes) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            EntryKind kind = index % 31 == 0 ? EntryKind.CONFIG : EntryKind.COMMAND;
            entries.add(new Entry(index, term, kind, payload(index * 31 + term, bytes)));
        }
        return entries;
    }

    static Payload payload(long seed, int bytes) {
        byte[] content = new byte[bytes];
        new SplittableRandom(seed).nextBytes(content);
        return Payload.wrap(content);
    }

    static Write vote(int group, long sequence, long term, long votedFor) {
        return new Write.SaveHardState(group, sequence, new HardState(term, votedFor, 0));
    }
}
