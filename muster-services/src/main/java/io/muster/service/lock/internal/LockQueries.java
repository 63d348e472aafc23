package io.muster.service.lock.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.Signals;
import io.muster.service.lock.Holder;
import io.muster.service.lock.LockStatus;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The named queries on leases and locks, which serve members and clients. This class is thread-safe. */
final class LockQueries {
    /** The most names in one query, which keeps it within the size of a request. */
    private static final int NAMES_PER_QUERY = 1000;

    private final Signals<Long> grants = new Signals<>();
    private final ServiceQuery<String, LockStatus> status;
    private final ServiceQuery<StoredNames, Holders> holders;
    private final ServiceQuery<Page, Statuses> pages;
    private final ServiceQuery<String, Load> load;
    private final ServiceQuery<Since, Claims> claims;
    private final ServiceQuery<Long, Long> renewals;
    private final ServiceQuery<String, Boolean> waits;
    private final BlockedCallers blocked;

    record StoredNames(List<String> all) {}

    record Holders(Map<String, Holder> byName) {}

    record Page(Namespace space, String after, int limit) {}

    record Statuses(List<LockStatus> all) {}

    /**
     * The numbers of holders and waiters of one lock, and the number of all locks in use. {@code waiters} is -1 if the
     * lock has no claim.
     */
    record Load(int holders, int waiters, int names) {}

    /**
     * Asks for the claims of a lease. The answer is null unless one has a fencing token above {@code token}; with -1,
     * any claim counts.
     */
    record Since(long lease, long token) {}

    /** The fencing token of each claim of a lease, by request number; 0 for a claim that waits. */
    record Claims(Map<Long, Long> tokens) {}

    LockQueries(ServiceGroup<?, ?> group, LockTable table) {
        status = ServiceQuery.declare(
                group,
                "lock",
                String.class,
                LockStatus.class,
                name -> table.status(name).orElse(null));
        holders = ServiceQuery.declare(group, "holders", StoredNames.class, Holders.class, names -> {
            Map<String, Holder> found = new HashMap<>();
            names.all().forEach(name -> table.holder(name).ifPresent(holder -> found.put(name, holder)));
            return new Holders(found);
        });
        pages = ServiceQuery.declare(
                group,
                "locks",
                Page.class,
                Statuses.class,
                page -> new Statuses(table.list(page.space(), page.after(), page.limit())));
        load = ServiceQuery.declare(
                group,
                "load",
                String.class,
                Load.class,
                name -> new Load(table.holders(name), table.waiters(name), table.names()));
        claims = ServiceQuery.declare(
                group,
                "claims",
                Since.class,
                Claims.class,
                since -> claims(table, since),
                since -> wakeup -> grants.add(since.lease(), wakeup));
        renewals = ServiceQuery.declare(group, "renewals", Long.class, Long.class, table::renewals);
        blocked = new BlockedCallers(group.host());
        waits = ServiceQuery.declare(group, "waits", String.class, Boolean.class, blocked::report);
    }

    BlockedCallers blocked() {
        return blocked;
    }

    /** Tells this member, or the leader if this is a client, that a caller still waits for a stored name. */
    void reportWait(String stored) {
        try {
            var _ = waits.peek(stored);
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "a wait for a lock was not reported: " + e.getMessage());
        }
    }

    private static @Nullable Claims claims(LockTable table, Since since) {
        Map<Long, Long> tokens = table.claimsOf(since.lease());
        return tokens.values().stream().anyMatch(token -> token > since.token() || token == LockTable.REVOKED)
                ? new Claims(tokens)
                : null;
    }

    /** Wakes the clients that wait for a grant. */
    void onNotice(Object notice) {
        if (notice instanceof LockTable.Granted grant) {
            grants.signal(grant.lease());
        }
    }

    Optional<LockStatus> status(String stored) {
        return Optional.ofNullable(status.read(Consistency.LINEARIZABLE, stored));
    }

    /** Returns the holders of a stored name without a quorum; none if there is no answer. */
    List<Holder> knownHolders(String stored) {
        try {
            return status.peek(stored).map(LockStatus::holders).orElse(List.of());
        } catch (MusterException e) {
            return List.of();
        }
    }

    /** Returns the first holder of each of the stored names that has one. */
    Map<String, Holder> holders(List<String> stored, Consistency level) {
        Map<String, Holder> found = new HashMap<>();
        for (int from = 0; from < stored.size(); from += NAMES_PER_QUERY) {
            List<String> some = stored.subList(from, Math.min(stored.size(), from + NAMES_PER_QUERY));
            found.putAll(holders.get(level, new StoredNames(some)).byName());
        }
        return found;
    }

    List<LockStatus> list(Namespace space, String after, int limit) {
        return pages.get(new Page(space, after, limit)).all();
    }

    /** Returns the load of a stored name without a quorum; empty if a client gets no answer. */
    Optional<Load> load(String stored) {
        return load.peek(stored);
    }

    /** Returns the claims of a lease without a quorum; none if a client gets no answer. */
    Map<Long, Long> claims(long lease) {
        return claims.peek(new Since(lease, -1)).map(Claims::tokens).orElse(Map.of());
    }

    /** Waits until a lease has a grant above {@code token}, and returns its claims, or empty on timeout. */
    Optional<Map<Long, Long>> awaitGrant(long lease, long token, Duration limit) throws InterruptedException {
        return claims.await(new Since(lease, token), limit).map(Claims::tokens);
    }

    /** Returns how often a lease was renewed; empty if it has ended or a client gets no answer. */
    Optional<Long> renewals(long lease) {
        return renewals.peek(lease);
    }
}
