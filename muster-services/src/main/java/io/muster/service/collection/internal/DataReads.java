package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.ReadTimeoutException;
import io.muster.read.StaleReadException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.Signals;
import io.muster.service.internal.Waits;
import io.muster.service.internal.Wakeup;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The named queries of the group {@code muster-data}, which serve members and clients. This class is thread-safe. */
final class DataReads {
    private static final Duration ASK_VERSION_EVERY = Duration.ofMillis(50);

    private final ServiceGroup<DataCommand, DataReply> group;
    private final DataTable table;
    private final Restrictions restrictions;
    private final Signals<String> signals = new Signals<>();
    private final ChangeFeed feed;
    private final SharedLoads loads;
    private final ServiceQuery<Read, Answer> reads;
    private final ServiceQuery<Await, Long> waits;
    private final ServiceQuery<Boolean, Long> version;
    private final ServiceQuery<Boolean, Boolean> sweeps;
    private volatile boolean clientHasSweeps;

    /** What a read does about the entries whose deadline has passed by the clock of the replica's node. */
    enum Expiry {
        /** The read treats them as absent. */
        BY_CLOCK,
        /** The read returns no result if it finds such an entry. */
        REFUSE,
        /** The read treats them as present, because a command has just removed those that have expired by log time. */
        BY_LOG,
        /** The read checks neither deadlines nor the type of the collection. */
        UNCHECKED
    }

    record Read(String name, String type, DataQuery query, Expiry expiry) {}

    /**
     * The outcome of a read.
     *
     * @param found null if the read was refused because of an expired entry or a different stored type
     * @param otherType the stored type, if it is not the one of the read
     * @param claims the claims that the collection requires
     */
    record Answer(DataQuery.@Nullable Found found, @Nullable String otherType, List<Restrictions.Claim> claims) {}

    /**
     * A request to wait until a collection's version exceeds {@code after} and {@code condition} gives a positive
     * number.
     */
    record Await(String name, DataQuery condition, long after) {}

    DataReads(ServiceGroup<DataCommand, DataReply> group, DataTable table, Restrictions restrictions) {
        this.group = group;
        this.table = table;
        this.restrictions = restrictions;
        this.feed = new ChangeFeed(group, table, restrictions);
        this.loads = new SharedLoads(group.host());
        this.reads = ServiceQuery.declare(group, "read", Read.class, Answer.class, this::answer);
        this.waits = ServiceQuery.declare(
                group, "await", Await.class, Long.class, this::met, await -> wakeup -> watch(await.name(), wakeup));
        this.sweeps = ServiceQuery.declare(group, "sweeps", Boolean.class, Boolean.class, _ -> group.supportsNewest());
        this.version = ServiceQuery.declare(
                group,
                "version",
                Boolean.class,
                Long.class,
                _ -> table.versionOf(group.node().glance(DataState.GROUP).appliedIndex()));
    }

    ChangeFeed feed() {
        return feed;
    }

    SharedLoads loads() {
        return loads;
    }

    /** Returns whether all members are known to have {@link Levels#SWEEPS}. */
    boolean hasSweeps() {
        if (!group.onClient()) {
            return group.supportsNewest();
        }
        try {
            clientHasSweeps = clientHasSweeps || sweeps.peek(true).orElse(false);
        } catch (MusterException leaderIsOlder) {
            return false;
        }
        return clientHasSweeps;
    }

    /** Runs a read. A client's read is always linearizable, so that it sees no older state after a change of leader. */
    Answer read(Consistency level, Read read) {
        return reads.get(group.onClient() ? Consistency.LINEARIZABLE : level, read);
    }

    private Answer answer(Read read) {
        String name = read.name();
        if (read.expiry() == Expiry.UNCHECKED) {
            return new Answer(read.query().run(table, name, Set.of()), null, List.of());
        }
        String other = table.otherType(name, read.type());
        // A collection of another type blocks the name until all its entries have expired, so all are checked.
        Set<Bytes> expired = read.expiry() == Expiry.BY_LOG
                ? Set.of()
                : table.expired(name, other == null ? read.query().only() : null, LogClock.now(group.host()));
        if (read.expiry() == Expiry.REFUSE && !expired.isEmpty()) {
            return new Answer(null, null, restrictions.of(name));
        }
        return other != null && expired.size() < table.keys(name).size()
                ? new Answer(null, other, restrictions.of(name))
                : new Answer(read.query().run(table, name, expired), null, restrictions.of(name));
    }

    /** Waits on the leader, and returns the version at which the condition was met, or empty after {@code limit}. */
    Optional<Long> await(Await await, Duration limit) throws InterruptedException {
        return waits.await(await, limit);
    }

    private @Nullable Long met(Await await) {
        long now = table.version(await.name());
        return now > await.after()
                        && await.condition().run(table, await.name(), Set.of()).number() > 0
                ? now
                : null;
    }

    private Runnable watch(String name, Wakeup wakeup) {
        table.watch(name, 1);
        Runnable remove = signals.add(name, wakeup);
        return () -> {
            table.watch(name, -1);
            remove.run();
        };
    }

    /**
     * Polls the leader until its version reaches {@code wanted} or the future is done. Fails the future at the
     * deadline.
     */
    void awaitVersion(String name, long wanted, long deadline, CompletableFuture<Long> reached) {
        while (!reached.isDone()) {
            try {
                Long now = version.read(Consistency.LINEARIZABLE, true, Waits.left(group.host(), deadline));
                if (now != null && now >= wanted) {
                    reached.complete(now);
                }
            } catch (ReadTimeoutException e) {
                Driver.LOG.log(Level.DEBUG, e::getMessage);
            } catch (MusterException e) {
                reached.completeExceptionally(e);
            }
            Duration left = Waits.left(group.host(), deadline);
            if (!left.isPositive()) {
                reached.completeExceptionally(new StaleReadException(
                        "this client has not seen version " + wanted + " of '" + name + "' in time", null, wanted));
            }
            Waits.doneUninterruptibly(group.host(), reached, Waits.min(left, ASK_VERSION_EVERY));
        }
    }

    void onNotice(Object notice) {
        if (notice instanceof DataTable.Changed change) {
            signals.signal(change.name());
            feed.add(change);
        }
    }
}
