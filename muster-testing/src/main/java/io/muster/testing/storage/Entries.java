package io.muster.testing.storage;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Generates test entries whose payload is determined by, and differs with, their index and term. */
final class Entries {
    private static final int CONFIG_EVERY = 31;

    private Entries() {}

    static List<Entry> of(long from, long to, long term, int bytes) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            EntryKind kind = index % CONFIG_EVERY == 0 ? EntryKind.CONFIG : EntryKind.COMMAND;
            entries.add(new Entry(index, term, kind, payload(index * CONFIG_EVERY + term, bytes)));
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
