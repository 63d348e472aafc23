package io.muster.service.collection.internal;

import io.muster.Host;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the recent changes of the collections that clients watch. The feed is local to one process, so a client whose
 * position is not in it starts again with the whole content. A client polls without waiting, so that a watch holds no
 * thread here. This class is thread-safe.
 */
final class ChangeFeed {
    static final int CHANGES_MAX = 10_000;
    private static final int NAMES_MAX = 10_000;
    private static final long BYTES_MAX = 16 << 20;
    private static final Duration FORGET_AFTER = Duration.ofSeconds(10);

    private final long bytesMax;
    private final Host host;
    private final DataTable table;
    private final Restrictions restrictions;
    private final String id;
    private final ServiceQuery<Poll, Batch> polls;
    private final Driver cleaner;

    // The recent changes by their position number. Guarded by this object.
    private final TreeMap<Long, DataTable.Changed> changes = new TreeMap<>();

    /** The collections that clients watch, by name, the least recently polled first. */
    private final LinkedHashMap<String, Watched> names = new LinkedHashMap<>();

    private long last;
    private long lastDropped;
    private long bytes;
    private boolean cleaning;

    /** A position in the feed of one process. */
    record Position(String feed, long number) {
        static final Position NONE = new Position("", 0);
    }

    /** Asks for the changes of a collection, or of one key, after a position. */
    record Poll(String name, @Nullable Bytes only, Position after) {}

    /**
     * The answer to a poll. If {@code gap} is true, it has no changes, and the client must read the whole content. All
     * changes after that read then follow the position {@code end}.
     */
    record Batch(boolean gap, List<DataTable.Changed> changes, Position end, List<Restrictions.Claim> claims) {}

    private record Watched(long since, long until) {}

    ChangeFeed(ServiceGroup<DataCommand, DataReply> group, DataTable table, Restrictions restrictions) {
        this.bytesMax = NodeInternals.of(group.node()).heap().buffer(BYTES_MAX);
        this.host = group.host();
        this.table = table;
        this.restrictions = restrictions;
        this.id = group.node().id() + "/" + host.clock().millis() + "/" + host.nanoTime();
        this.cleaner = new Driver(host, "muster-change-feed");
        this.polls = ServiceQuery.declare(group, "changes", Poll.class, Batch.class, this::answer);
    }

    /** Asks the leader once, and returns empty if it does not answer. */
    Optional<Batch> poll(Poll poll) {
        return polls.peek(poll);
    }

    /** Answers a poll. It runs as a query, so no command is applied meanwhile and no later change is missed. */
    private synchronized Batch answer(Poll poll) {
        long since = renew(poll.name());
        List<Restrictions.Claim> claims = restrictions.of(poll.name());
        if (!poll.after().feed().equals(id) || poll.after().number() < Math.max(since, lastDropped)) {
            return new Batch(true, List.of(), new Position(id, last), claims);
        }
        List<DataTable.Changed> found = new ArrayList<>();
        long size = 0;
        for (Map.Entry<Long, DataTable.Changed> next :
                changes.tailMap(poll.after().number(), false).entrySet()) {
            DataTable.Changed change = next.getValue();
            if (change.name().equals(poll.name())
                    && (poll.only() == null || poll.only().equals(change.key()))) {
                found.add(change);
                size += size(change);
            }
            if (size >= DataAccess.PAGE_BYTES) {
                return new Batch(false, found, new Position(id, next.getKey()), claims);
            }
        }
        return new Batch(false, found, new Position(id, last), claims);
    }

    /** Records that a collection was polled, and returns the position since which its changes are collected. */
    private long renew(String name) {
        Watched known = names.remove(name);
        if (known == null) {
            table.watch(name, 1);
        }
        long since = known == null ? ++last : known.since();
        names.put(name, new Watched(since, Waits.deadline(host, FORGET_AFTER)));
        if (names.size() > NAMES_MAX) {
            table.watch(names.pollFirstEntry().getKey(), -1);
        }
        // The cleaner starts at the first poll, because a node that no client polls does not need it.
        if (!cleaning) {
            cleaning = true;
            cleaner.start(this::forgetOld);
        }
        return since;
    }

    private synchronized Duration forgetOld() {
        while (!names.isEmpty()
                && !Waits.left(host, names.firstEntry().getValue().until()).isPositive()) {
            table.watch(names.pollFirstEntry().getKey(), -1);
        }
        if (names.isEmpty()) {
            reset();
        }
        return Driver.IDLE;
    }

    synchronized void add(DataTable.Changed change) {
        if (names.containsKey(change.name())) {
            changes.put(++last, change);
            bytes += size(change);
            while (changes.size() > CHANGES_MAX || (bytes > bytesMax && changes.size() > 1)) {
                Map.Entry<Long, DataTable.Changed> oldest = changes.pollFirstEntry();
                lastDropped = oldest.getKey();
                bytes -= size(oldest.getValue());
            }
        }
    }

    private static long size(DataTable.Changed change) {
        return (long) change.key().size() + change.value().size();
    }

    /** Discards the changes and invalidates all positions, so that every client reads the whole content again. */
    synchronized void reset() {
        changes.clear();
        bytes = 0;
        lastDropped = ++last;
    }

    void stop() {
        cleaner.stop();
    }
}
