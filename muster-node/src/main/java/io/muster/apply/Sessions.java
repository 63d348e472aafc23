package io.muster.apply;

import io.muster.CommandId;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Stored;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The table of client sessions, with the stored result for each sequence number. It detects duplicates at apply time,
 * the only point at which all replicas agree.
 *
 * <p>A session is evicted when it has been idle for its timeout in log time, or when there are too many. Its id can
 * never be reopened: a delayed duplicate OPEN would otherwise create an empty session, and a delayed duplicate command
 * would be applied again. To detect this, an OPEN carries an index that the client knew when it chose the id. The table
 * compares it with a single number, the highest such index of all evicted sessions.
 */
final class Sessions {
    /** A client session, with its stored results and its expiry time. */
    static final class Session {
        private final long id;
        private final long chosenAt;
        private final Results<Stored> results;
        /**
         * The lowest command sequence number for which this session may still store a result. Results below it were
         * discarded because the client acknowledged them or a limit was exceeded.
         */
        private long floor = 1;

        private long timeout;
        private long expiresAt;
        /**
         * The value that {@code expiresAt} had when this session was put into the expiry queue, which sorts by it.
         * Activity changes only {@code expiresAt}; this field catches up when the session reaches the head of the
         * queue.
         */
        private long queuedAt;

        private long bytes;

        private Session(long id, long chosenAt, Results<Stored> results) {
            this.id = id;
            this.chosenAt = chosenAt;
            this.results = results;
        }

        /**
         * Copies this client session for a snapshot. The cached command results are immutable, so the copy shares them.
         */
        private Session copy() {
            Session copy = new Session(id, chosenAt, results.copy());
            copy.floor = floor;
            copy.timeout = timeout;
            copy.expiresAt = expiresAt;
            return copy;
        }

        private void write(Packer out) {
            out.integer(id);
            out.integer(chosenAt);
            out.integer(floor);
            out.integer(timeout);
            out.integer(expiresAt);
            out.integer(results.size());
            results.forEach((sequence, stored) -> {
                out.integer(sequence);
                stored.write(out);
            });
        }

        @Nullable
        Stored find(long sequence) {
            return results.find(sequence);
        }

        boolean forgot(long sequence) {
            return sequence < floor;
        }
    }

    private final ApplyLimits limits;
    /** The open sessions by id, in the order in which they were opened, which is the same on all replicas. */
    private final Map<Long, Session> open = new LinkedHashMap<>();

    private final PriorityQueue<Session> byExpiry = new PriorityQueue<>(
            Comparator.<Session>comparingLong(s -> s.queuedAt).thenComparingLong(s -> s.id));
    private long bytes;
    /**
     * The lowest commit index that a request to open a new session may carry. Each request carries the commit index
     * that the client knew when it chose the session id. Evicting a session raises this bound above that session's
     * index, so a delayed duplicate request cannot reopen it.
     */
    private long chosenAtMin;
    /** The session of the previous command, cached because consecutive commands usually share a session. */
    private @Nullable Session lastActive;

    Sessions(ApplyLimits limits) {
        this.limits = limits;
    }

    int size() {
        return open.size();
    }

    long bytes() {
        return bytes;
    }

    /**
     * Opens or renews a client session, and returns whether it is now open.
     *
     * <p>The request carries the commit index that the client knew when it chose the session id. A new session is
     * refused if that index is too old, because the request could be a duplicate for an evicted session. It is also
     * refused if that index is impossible: not below {@code index}, the request's own log index.
     */
    boolean open(Envelope.Open command, long index, long now) {
        long timeoutMillis = command.timeoutMillis();
        Session session = open.get(command.session());
        if (session == null) {
            if (command.chosenAt() < chosenAtMin || command.chosenAt() >= index) {
                return false;
            }
            session = new Session(command.session(), command.chosenAt(), new Results<>());
            session.expiresAt = later(now, timeoutMillis);
            open.put(session.id, session);
            requeue(session);
        }
        session.timeout = timeoutMillis;
        touch(session, now);
        while (open.size() > limits.sessions()) {
            evictOtherThan(session);
        }
        return true;
    }

    /** Returns whether a command's session is open and has never had a result for it. Changes nothing. */
    boolean awaits(CommandId id) {
        Session session = find(id.session());
        return session != null && session.find(id.sequence()) == null && !session.forgot(id.sequence());
    }

    /**
     * Returns the session with the given id and renews its expiry, or returns null if there is none. A session that has
     * expired but was not yet removed is still returned, because its stored results remain correct.
     */
    @Nullable
    Session active(long id, long now) {
        Session session = find(id);
        lastActive = session;
        if (session != null) {
            touch(session, now);
        }
        return session;
    }

    private @Nullable Session find(long id) {
        return lastActive != null && lastActive.id == id ? lastActive : open.get(id);
    }

    private static void touch(Session session, long now) {
        // The expiry queue relies on expiresAt never decreasing. A shorter timeout applies from the next activity.
        session.expiresAt = Math.max(session.expiresAt, later(now, session.timeout));
    }

    private static long later(long now, long millis) {
        return now > Long.MAX_VALUE - millis ? Long.MAX_VALUE : now + millis;
    }

    /**
     * Discards a session's cached command results with sequence numbers less than {@code below}. The client has
     * confirmed that it received them.
     */
    void acknowledge(Session session, long below) {
        raiseFloor(session, below);
    }

    /**
     * Stores the result of a command for retries. If the session then exceeds its limits, its oldest results are
     * evicted. If all sessions together exceed the byte limit, other sessions are evicted.
     */
    void keep(Session session, long sequence, Stored stored) {
        raiseFloor(session, sequence - limits.sequences() + 1);
        session.results.put(sequence, stored);
        session.bytes += stored.bytes();
        bytes += stored.bytes();
        while (session.bytes > limits.sessionBytes() && session.results.size() > 1) {
            raiseFloor(session, session.results.firstNumber() + 1);
        }
        while (bytes > limits.resultBytes() && open.size() > 1) {
            evictOtherThan(session);
        }
    }

    private void raiseFloor(Session session, long floor) {
        if (floor <= session.floor) {
            return;
        }
        session.floor = floor;
        while (session.results.size() > 0 && session.results.firstNumber() < floor) {
            int freed = session.results.removeFirst().bytes();
            session.bytes -= freed;
            bytes -= freed;
        }
    }

    /**
     * Erases the results of the commands up to a log index. Each leaves a marker, so that a retry is refused. Raising
     * the floor instead would also refuse the lower sequence numbers that have not run yet.
     */
    void eraseResults(long upTo) {
        for (Session session : open.values()) {
            session.results.forEach((sequence, stored) -> {
                if (stored.index() <= upTo && stored.kind() == Applied.Kind.RESULT && stored.result().length > 0) {
                    session.results.put(sequence, new Stored(Applied.Kind.STALE, stored.index(), new byte[0]));
                    session.bytes -= stored.result().length;
                    bytes -= stored.result().length;
                }
            });
        }
    }

    /** Removes the expired sessions. */
    void sweep(long now) {
        Session first = byExpiry.peek();
        while (first != null && first.queuedAt <= now) {
            byExpiry.poll();
            if (first.expiresAt <= now) {
                end(first);
            } else {
                requeue(first);
            }
            first = byExpiry.peek();
        }
    }

    private void evictOtherThan(Session kept) {
        boolean keptTaken = false;
        Session first = byExpiry.poll();
        while (first != null && (first == kept || first.queuedAt < first.expiresAt)) {
            if (first == kept) {
                keptTaken = true;
            } else {
                requeue(first);
            }
            first = byExpiry.poll();
        }
        if (keptTaken) {
            requeue(kept);
        }
        if (first != null) {
            end(first);
        }
    }

    private void requeue(Session session) {
        session.queuedAt = session.expiresAt;
        byExpiry.add(session);
    }

    /**
     * Evicts a client session with its stored results, and prevents a delayed request from reopening it. The caller
     * must already have removed the session from the expiry queue.
     */
    private void end(Session session) {
        open.remove(session.id);
        lastActive = null;
        bytes -= session.bytes;
        chosenAtMin = Math.max(chosenAtMin, session.chosenAt + 1);
    }

    /**
     * Copies the session table and returns a function that serializes the copy into a snapshot. The function may run on
     * another thread while the table changes.
     */
    Consumer<Packer> freeze() {
        long chosenAt = chosenAtMin;
        List<Session> copies = new ArrayList<>(open.size());
        open.values().forEach(session -> copies.add(session.copy()));
        return out -> {
            out.integer(chosenAt);
            out.integer(copies.size());
            copies.forEach(session -> session.write(out));
        };
    }

    /** Restores this table, which must be empty, from a snapshot. */
    void read(Unpacker in) {
        chosenAtMin = in.integer();
        long count = in.integer();
        for (long i = 0; i < count; i++) {
            Session session = new Session(in.integer(), in.integer(), new Results<>());
            session.floor = in.integer();
            session.timeout = in.integer();
            session.expiresAt = in.integer();
            long results = in.integer();
            for (long j = 0; j < results; j++) {
                long sequence = in.integer();
                Stored stored = Stored.read(in);
                if (sequence < session.floor || session.results.put(sequence, stored) != null) {
                    throw new IllegalStateException(
                            "session " + session.id + " stores sequence " + sequence + " twice");
                }
                session.bytes += stored.bytes();
            }
            bytes += session.bytes;
            if (open.put(session.id, session) != null) {
                throw new IllegalStateException("session " + session.id + " is open twice");
            }
            requeue(session);
        }
    }
}
