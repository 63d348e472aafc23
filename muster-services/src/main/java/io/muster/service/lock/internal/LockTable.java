package io.muster.service.lock.internal;

import io.muster.ApplyContext;
import io.muster.codec.type.Added;
import io.muster.config.CountLimits.Limit;
import io.muster.service.internal.Counter;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Tokens;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.service.lock.Holder;
import io.muster.service.lock.LockStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The replicated leases and their claims. A claim is a request that holds a permit or waits for one. */
public final class LockTable {
    /** Stands for the token of a revoked claim, until its node has released it. */
    static final long REVOKED = -1;

    private final Table<Long, LeaseRow> leases;
    private final Table<ClaimId, Boolean> revoked;
    private final Table<ClaimId, Claim> claims;
    private final Counter arrivals;
    private final Tokens tokens;
    private final GroupClock clock;
    private final BiConsumer<String, ApplyContext> onVacated;
    private final Map<String, Long> leaseByNode = new HashMap<>();
    private final Map<Long, TreeSet<Long>> requestsByLease = new HashMap<>();
    private final TreeMap<String, Line> lines = new TreeMap<>();

    record LeaseRow(String node, long ttlMillis, long renewals) {}

    record ClaimId(long lease, long request) {}

    /** A request for the lock {@code name}. The token is 0 while the claim waits. */
    record Claim(
            String name,
            int permits,
            long arrival,
            long token,
            long since,
            @Added(level = Levels.READ_LOCKS) boolean shared) {}

    /** The notice of a grant to a claim that has waited. */
    record Granted(long lease, long request, long token) {}

    /** The claims on one name, by arrival. */
    private static final class Line {
        /** The number of claims that name each number of permits. */
        final TreeMap<Integer, Integer> limits = new TreeMap<>();

        final TreeMap<Long, ClaimId> holding = new TreeMap<>();
        final TreeMap<Long, ClaimId> waiting = new TreeMap<>();

        /** Returns the smallest number that a claim names, so that the limit of each claim holds. */
        int permits() {
            return limits.firstKey();
        }

        Map<Long, ClaimId> sideOf(Claim claim) {
            return claim.token() == 0 ? waiting : holding;
        }
    }

    /** Declares the tables. The callback runs in apply when the last claim on a name ends. */
    public LockTable(Tables tables, BiConsumer<String, ApplyContext> onVacated) {
        this.leases = tables.table("leases", Long.class, LeaseRow.class);
        this.claims = tables.table("claims", ClaimId.class, Claim.class);
        this.revoked = tables.table("revoked", ClaimId.class, Boolean.class);
        this.arrivals = tables.counter("arrivals");
        this.tokens = tables.tokens();
        this.clock = tables.clock();
        this.onVacated = onVacated;
        leases.index((id, before, after) -> {
            if (after != null) {
                leaseByNode.put(after.node(), id);
            } else if (before != null) {
                leaseByNode.remove(before.node());
            }
        });
        claims.index(this::index);
    }

    private void index(ClaimId id, @Nullable Claim before, @Nullable Claim after) {
        Claim any = Objects.requireNonNull(after == null ? before : after);
        Line line = lines.computeIfAbsent(any.name(), _ -> new Line());
        TreeSet<Long> requests = requestsByLease.computeIfAbsent(id.lease(), _ -> new TreeSet<>());
        if (before != null) {
            line.sideOf(before).remove(before.arrival());
            line.limits.merge(before.permits(), -1, (count, less) -> count == 1 ? null : count + less);
            requests.remove(id.request());
        }
        if (after != null) {
            line.sideOf(after).put(after.arrival(), id);
            line.limits.merge(after.permits(), 1, Integer::sum);
            requests.add(id.request());
        }
        if (line.holding.isEmpty() && line.waiting.isEmpty()) {
            lines.remove(any.name());
        }
        if (requests.isEmpty()) {
            requestsByLease.remove(id.lease());
        }
    }

    /** Applies a command. */
    public CoordinationReply apply(LockCommand command, ApplyContext context) {
        return switch (command) {
            case LockCommand.Open open -> open(open, context);
            case LockCommand.Renew renew -> renew(renew.lease(), context);
            case LockCommand.Expire expire -> expire(expire, context);
            case LockCommand.Acquire acquire -> acquire(acquire, false, false, context);
            case LockCommand.AcquireMixed mixed -> acquire(mixed.acquire(), false, true, context);
            case LockCommand.AcquireShared read ->
                acquire(
                        new LockCommand.Acquire(read.lease(), read.request(), read.name(), 1, read.queue()),
                        true,
                        false,
                        context);
            case LockCommand.Revoke revoke -> revoke(revoke, context);
            case LockCommand.Release release -> release(release, context);
        };
    }

    private CoordinationReply open(LockCommand.Open open, ApplyContext context) {
        Long previous = leaseByNode.get(open.node());
        if (previous != null) {
            if (previous != open.replaces()) {
                return new CoordinationReply.Occupied(previous);
            }
            end(previous, context);
        }
        long id = tokens.next(context);
        leases.put(id, new LeaseRow(open.node(), open.ttlMillis(), 0));
        return new CoordinationReply.Opened(id);
    }

    private CoordinationReply renew(long id, ApplyContext context) {
        LeaseRow lease = leases.find(id);
        if (lease == null) {
            return new CoordinationReply.Stale();
        }
        leases.put(id, new LeaseRow(lease.node(), lease.ttlMillis(), lease.renewals() + 1));
        return done(context);
    }

    private CoordinationReply expire(LockCommand.Expire expire, ApplyContext context) {
        LeaseRow lease = leases.find(expire.lease());
        if (lease == null || lease.renewals() != expire.renewals()) {
            return new CoordinationReply.Stale();
        }
        end(expire.lease(), context);
        return done(context);
    }

    /** Ends a lease. It removes all of the lease's claims before it grants a permit, so that none of them gets one. */
    private void end(long lease, ApplyContext context) {
        leases.remove(lease);
        revokedOf(lease).forEach(revoked::remove);
        Set<String> names = new TreeSet<>();
        for (long request : List.copyOf(requestsOf(lease))) {
            names.add(Objects.requireNonNull(claims.remove(new ClaimId(lease, request)))
                    .name());
        }
        names.forEach(name -> advance(name, context));
    }

    private CoordinationReply acquire(
            LockCommand.Acquire acquire, boolean shared, boolean mixed, ApplyContext context) {
        if (renew(acquire.lease(), context) instanceof CoordinationReply.Stale stale) {
            return stale;
        }
        ClaimId id = new ClaimId(acquire.lease(), acquire.request());
        Claim known = claims.find(id);
        if (known != null) {
            return new CoordinationReply.Claimed(known.token());
        }
        Line line = lines.get(acquire.name());
        int other = line == null ? 0 : conflictingPermits(line, acquire, mixed);
        if (other != 0) {
            return new CoordinationReply.Conflict(other);
        }
        boolean free = line == null || line.holding.size() < Math.min(line.permits(), acquire.permits());
        if (line != null && shared && heldShared(line)) {
            // A reader queues behind a waiting writer, which would otherwise starve.
            free = line.waiting.isEmpty();
        }
        if (!free && !acquire.queue()) {
            return new CoordinationReply.Busy();
        }
        long token = free ? tokens.next(context) : 0;
        claims.put(id, new Claim(acquire.name(), acquire.permits(), arrivals.next(), token, now(context), shared));
        return new CoordinationReply.Claimed(token);
    }

    /**
     * Returns a number of permits that is in use and excludes a request, or 0. With {@code mixed}, two nodes may
     * differ, as they do in a rollout, unless one takes the name for a lock.
     */
    private int conflictingPermits(Line line, LockCommand.Acquire acquire, boolean mixed) {
        if (line.limits.size() == 1 && line.permits() == acquire.permits()) {
            return 0;
        }
        if (!mixed || line.permits() == 1 || acquire.permits() == 1) {
            return line.permits();
        }
        return requestsOf(acquire.lease()).stream()
                .map(request -> claims.require(new ClaimId(acquire.lease(), request)))
                .filter(claim -> claim.name().equals(acquire.name()) && claim.permits() != acquire.permits())
                .mapToInt(Claim::permits)
                .findFirst()
                .orElse(0);
    }

    private CoordinationReply revoke(LockCommand.Revoke revoke, ApplyContext context) {
        Line line = lines.get(revoke.name());
        for (ClaimId id : line == null ? List.<ClaimId>of() : line.holding.values()) {
            if (claims.require(id).token() == revoke.token()) {
                claims.remove(id);
                revoked.put(id, true);
                advance(revoke.name(), context);
                return done(context);
            }
        }
        return new CoordinationReply.Stale();
    }

    private List<ClaimId> revokedOf(long lease) {
        return revoked.rows().keySet().stream()
                .filter(id -> id.lease() == lease)
                .toList();
    }

    private CoordinationReply release(LockCommand.Release release, ApplyContext context) {
        revoked.remove(new ClaimId(release.lease(), release.request()));
        Claim claim = claims.remove(new ClaimId(release.lease(), release.request()));
        if (claim != null) {
            advance(claim.name(), context);
        }
        return done(context);
    }

    private void advance(String name, ApplyContext context) {
        Line line = lines.get(name);
        if (line == null) {
            onVacated.accept(name, context);
            return;
        }
        while (!line.waiting.isEmpty()) {
            ClaimId id = line.waiting.firstEntry().getValue();
            Claim next = claims.require(id);
            if (line.holding.size() >= line.permits() && !(next.shared() && heldShared(line))) {
                return;
            }
            long token = tokens.next(context);
            claims.put(id, new Claim(name, next.permits(), next.arrival(), token, now(context), next.shared()));
            context.publish(new Granted(id.lease(), id.request(), token));
        }
    }

    /** Moves the claim that has arrived last to the front of a name's queue. */
    public void preferNewestWaiter(String name) {
        Line line = lines.get(name);
        if (line == null || line.waiting.isEmpty()) {
            return;
        }
        for (ClaimId id :
                List.copyOf(line.waiting.headMap(line.waiting.lastKey()).values())) {
            Claim claim = claims.require(id);
            claims.put(id, new Claim(name, claim.permits(), arrivals.next(), 0, claim.since(), claim.shared()));
        }
    }

    private boolean heldShared(Line line) {
        return claims.require(line.holding.firstEntry().getValue()).shared();
    }

    private long now(ApplyContext context) {
        return clock.timeOfDay(context);
    }

    private CoordinationReply done(ApplyContext context) {
        return new CoordinationReply.Done(now(context));
    }

    private Set<Long> requestsOf(long lease) {
        TreeSet<Long> requests = requestsByLease.get(lease);
        return requests == null ? Set.of() : requests;
    }

    /** Returns the fencing token of each claim of a lease, by request number; 0 for a claim that waits. */
    Map<Long, Long> claimsOf(long lease) {
        Map<Long, Long> found = new LinkedHashMap<>();
        requestsOf(lease)
                .forEach(request -> found.put(
                        request, claims.require(new ClaimId(lease, request)).token()));
        revokedOf(lease).forEach(id -> found.put(id.request(), REVOKED));
        return found;
    }

    Map<Long, LeaseRow> leases() {
        Map<Long, LeaseRow> copy = new TreeMap<>();
        leaseByNode.values().forEach(id -> copy.put(id, leases.require(id)));
        return copy;
    }

    /** Returns how often a lease was renewed, or null if there is no such lease. */
    @Nullable
    Long renewals(long lease) {
        LeaseRow row = leases.find(lease);
        return row == null ? null : row.renewals();
    }

    int holders(String name) {
        Line line = lines.get(name);
        return line == null ? 0 : line.holding.size();
    }

    /** Returns the number of holders or waiters of each name at which it is near a limit. */
    Map<String, Integer> crowded(Limit limit, boolean waiters) {
        Map<String, Integer> found = new HashMap<>();
        lines.forEach((name, line) -> {
            // The holders of a semaphore are bounded by its permits.
            int count = waiters ? line.waiting.size() : line.permits() == 1 ? line.holding.size() : 0;
            if (limit.isNear(count)) {
                found.put(Namespace.plain(name), count);
            }
        });
        return found;
    }

    int names() {
        return lines.size();
    }

    /** Returns the length of a name's queue, or -1 if the name has no claim. */
    int waiters(String name) {
        Line line = lines.get(name);
        return line == null ? -1 : line.waiting.size();
    }

    /** Returns the state of a stored name; empty if it has no claim. */
    public Optional<LockStatus> status(String name) {
        return Optional.ofNullable(lines.get(name)).map(line -> status(name, line));
    }

    /** Returns the first holder of a stored name. */
    public Optional<Holder> holder(String name) {
        return Optional.ofNullable(lines.get(name))
                .map(line -> holder(line.holding.firstEntry().getValue()));
    }

    /** Returns the locks of a namespace whose unqualified names follow {@code after}, in order. */
    public List<LockStatus> list(Namespace space, String after, int limit) {
        return lines.tailMap(space.qualify(after), false).entrySet().stream()
                .takeWhile(line -> space.contains(line.getKey()))
                .limit(limit)
                .map(line -> status(line.getKey(), line.getValue()))
                .toList();
    }

    private LockStatus status(String name, Line line) {
        List<Holder> holders = line.holding.values().stream().map(this::holder).toList();
        return new LockStatus(Namespace.plain(name), line.permits(), holders, line.waiting.size(), heldShared(line));
    }

    private Holder holder(ClaimId id) {
        Claim claim = claims.require(id);
        return new Holder(leases.require(id.lease()).node(), claim.token(), Instant.ofEpochMilli(claim.since()));
    }
}
