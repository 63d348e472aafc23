package io.muster.service.lock.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.config.CountLimits;
import io.muster.config.CountLimits.Limit;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.service.internal.sql.CurrentTransaction;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.lock.ClusterLock;
import io.muster.service.lock.ClusterReadWriteLock;
import io.muster.service.lock.Held;
import io.muster.service.lock.Holder;
import io.muster.service.lock.LockStatus;
import io.muster.service.lock.Locks;
import io.muster.service.lock.RateLimiter;
import io.muster.service.queue.Rate;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Implements {@link Locks} on one node, and runs the campaigns of singletons and schedules. */
public final class LockService implements Locks {
    private static final int PERMITS_MAX = 10_000;
    private static final int PAGE_MAX = 1000;
    private static final Limit ELECTIONS = campaignsOf("elections");
    private static final Limit CONSUMERS = campaignsOf("durable consumers");
    private static final Limit SINGLETONS = campaignsOf("singletons");
    private static final Limit SCHEDULES = campaignsOf("schedules");

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final LockQueries queries;
    private final LockTable table;
    private final CallContexts contexts;
    private final Host host;
    private final LeaseKeeper keeper;
    private final LockRequests requests;
    private final TransactionHolds holds;
    private final RateLimiters limiters;
    private final Driver expirer;
    private final Runnable unsubscribe;
    private final Set<Campaign> campaigns = new LinkedHashSet<>();
    private final Map<Limit, Integer> campaignCounts = new ConcurrentHashMap<>();
    private volatile boolean stopping;
    private volatile long graceEnd;

    /** Starts the threads that renew this node's lease and, on a member, expire the leases that are not renewed. */
    public LockService(
            ServiceGroup<CoordinationCommand, CoordinationReply> group,
            LockTable table,
            CallContexts contexts,
            CurrentTransaction transaction) {
        MusterConfig config = group.node().config();
        Duration ttl = config.get(ServiceKeys.LEASE_TTL)
                .orElse(config.timing().electionTimeout().multipliedBy(3));
        this.group = group;
        this.queries = new LockQueries(group, table);
        this.contexts = contexts;
        this.table = table;
        this.host = group.host();
        this.keeper = new LeaseKeeper(group, queries, ttl);
        this.requests = new LockRequests(group, queries, keeper);
        this.holds = new TransactionHolds(group, requests, transaction);
        this.limiters = new RateLimiters(group);
        this.expirer = Driver.dedicated(host, "muster-lease-expiry");
        // Lost notices need no action: at each renewal, the keeper compares its claims with the replicated ones.
        Consumer<Object> onNotice = notice -> {
            keeper.onNotice(notice);
            queries.onNotice(notice);
        };
        this.unsubscribe = host.system().withCallbacks(() -> group.subscribe(onNotice, () -> {}));
        keeper.start();
        if (!group.onClient()) {
            expirer.start(new LeaseExpirer(group, table, ttl)::step);
            watchLimits(NodeInternals.of(group.node()).limits());
        }
    }

    private static Limit campaignsOf(String kind) {
        return new Limit(kind, 10_000, false, "close those that this node no longer needs");
    }

    private void watchLimits(CountLimits limits) {
        limits.watch(LockRequests.NAMES, () -> group.local(table::names));
        limits.watchEach(LockRequests.WAITERS, () -> group.local(() -> table.crowded(LockRequests.WAITERS, true)));
        limits.watchEach(LockRequests.READERS, () -> group.local(() -> table.crowded(LockRequests.READERS, false)));
        for (Limit kind : List.of(ELECTIONS, CONSUMERS, SINGLETONS, SCHEDULES)) {
            limits.watch(kind, () -> campaignCounts.getOrDefault(kind, 0));
        }
    }

    private static String stored(String name) {
        return Namespace.LOCK.qualify(Names.check("lock", name));
    }

    @Override
    public ClusterLock lock(String name) {
        return semaphore(name, 1);
    }

    @Override
    public ClusterReadWriteLock readWriteLock(String name) {
        return new ReadWrite(named(name, 1, true), lock(name));
    }

    private record ReadWrite(ClusterLock readLock, ClusterLock writeLock) implements ClusterReadWriteLock {}

    @Override
    public ClusterLock semaphore(String name, int permits) {
        return named(name, permits, false);
    }

    private ClusterLock named(String name, int permits, boolean shared) {
        WorkflowThread.forbid("a lock");
        String stored = stored(name);
        if (permits < 1 || permits > PERMITS_MAX) {
            throw new IllegalArgumentException(
                    "semaphore '" + name + "' with " + permits + " permits: use 1 to " + PERMITS_MAX);
        }
        return new ClusterLock() {
            @Override
            public Held acquire(Duration wait) throws InterruptedException, TimeoutException {
                WorkflowThread.forbid("a lock");
                return holds.acquire(stored, permits, shared, wait)
                        .orElseThrow(() -> new TimeoutException("'" + name + "' was not free within " + wait + ". "
                                + holds.describeHolders(stored, permits, queries.knownHolders(stored))));
            }

            @Override
            public Optional<Held> tryAcquire() {
                WorkflowThread.forbid("a lock");
                try {
                    return holds.acquire(stored, permits, shared, Duration.ZERO);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return Optional.empty();
                }
            }
        };
    }

    @Override
    public RateLimiter rateLimiter(String name, Rate rate) {
        return limiters.named(name, rate);
    }

    @Override
    public Optional<Holder> holder(String name) {
        return holder(Namespace.LOCK, Names.check("lock", name));
    }

    /** Returns the first holder of a name in any namespace. */
    public Optional<Holder> holder(Namespace space, String name) {
        String stored = space.qualify(name);
        return Optional.ofNullable(
                queries.holders(List.of(stored), Consistency.LINEARIZABLE).get(stored));
    }

    /** Returns the first holder of each of these locks that has one, by the name of the lock. */
    public Map<String, Holder> holders(Collection<String> names, Consistency level) {
        Map<String, Holder> found = new HashMap<>();
        queries.holders(names.stream().map(Namespace.LOCK::qualify).toList(), level)
                .forEach((stored, holder) -> found.put(Namespace.plain(stored), holder));
        return found;
    }

    @Override
    public Optional<LockStatus> status(String name) {
        return queries.status(stored(name));
    }

    /** Returns the locks for which callers have reported a wait to this member. */
    public List<Stall> stalls() {
        return queries.blocked().stalls(group, table);
    }

    /** Ends the hold with a fencing token, and returns whether it existed. Its holder learns of a loss. */
    public boolean revoke(String name, long token) {
        return group.call(new LockCommand.Revoke(stored(name), token)) instanceof CoordinationReply.Done;
    }

    /** Returns all locks of a namespace. */
    public List<LockStatus> list(Namespace space) {
        return queries.list(space, "", Integer.MAX_VALUE);
    }

    @Override
    public List<LockStatus> list(String after, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("a page of " + limit + " locks: use 1 to " + PAGE_MAX);
        }
        return queries.list(Namespace.LOCK, after, limit);
    }

    @Override
    public AutoCloseable campaign(String name, Consumer<Held> onElected) {
        return campaign(name, (held, _) -> callInScope(onElected, held), false);
    }

    private void callInScope(Consumer<Held> onElected, Held held) {
        try {
            contexts.inScope(() -> {
                onElected.accept(held);
                return true;
            });
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("the callback of an election failed", e);
        }
    }

    /**
     * Like {@link #campaign}, but does nothing on a client, and runs the callback outside any call scope. When the node
     * stops, the callback is interrupted only after the grace period. Its second argument tells whether another thread
     * has caused an interrupt.
     */
    public AutoCloseable campaignWithGrace(String name, BiConsumer<Held, BooleanSupplier> onElected) {
        WorkflowThread.forbid("an election");
        return group.onClient() ? () -> {} : campaign(name, onElected, true);
    }

    private AutoCloseable campaign(String name, BiConsumer<Held, BooleanSupplier> onElected, boolean withGrace) {
        WorkflowThread.forbid("an election");
        return start(stored(name), withGrace ? CONSUMERS : ELECTIONS, tenure -> {
            // On cancellation, report the lock as lost: the callback cannot otherwise learn that it must end.
            tenure.onCancel(() -> tenure.giveUp(withGrace && stopping));
            onElected.accept(holds.elected(tenure.hold()), tenure::interruptedFromOutside);
            while (!tenure.cancelled()) {
                tenure.sleep(Duration.ofDays(1));
            }
        });
    }

    /** Starts a campaign for the stored name of a singleton or schedule. */
    public Campaign start(String stored, Campaign.Work work) {
        return start(stored, Namespace.SINGLETON.contains(stored) ? SINGLETONS : SCHEDULES, work);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback only updates the set
    private Campaign start(String stored, Limit kind, Campaign.Work work) {
        Campaign campaign = new Campaign(host, NodeInternals.of(group.node()).pause(), requests, stored, work);
        synchronized (this) {
            if (stopping) {
                throw new NotReadyException(ClusterStatus.Phase.STOPPING, "the node is stopping", null);
            }
            if (campaignCounts.getOrDefault(kind, 0) >= kind.max()) {
                throw new OverloadedException("the table of " + kind.max() + " " + kind.name(), Driver.IDLE, null);
            }
            campaignCounts.merge(kind, 1, Integer::sum);
            campaigns.add(campaign);
            campaign.start();
        }
        campaign.finished().thenRun(() -> forget(campaign, kind));
        return campaign;
    }

    private synchronized void forget(Campaign campaign, Limit kind) {
        campaignCounts.merge(kind, -1, Integer::sum);
        campaigns.remove(campaign);
    }

    /** Cancels all campaigns, waits for their work, and interrupts what is left after the grace period. */
    public void drain(Duration grace) {
        long deadline = Waits.deadline(host, grace);
        graceEnd = deadline;
        List<Campaign> running;
        synchronized (this) {
            stopping = true;
            running = List.copyOf(campaigns);
        }
        running.forEach(Campaign::cancel);
        running.forEach(campaign -> await(campaign.finished(), deadline));
        running.forEach(Campaign::interrupt);
        long last = Waits.deadline(host, Campaign.AFTER_INTERRUPT);
        running.forEach(campaign -> await(campaign.finished(), last));
    }

    /** Refuses new requests, and renews the lease until all holders have finished or the grace period has ended. */
    public void stop() {
        // Refuse requests here and not in drain(): running work and the application's shutdown code may need a lock to
        // finish.
        requests.stop();
        awaitReleases();
        keeper.stop();
        expirer.stop();
        unsubscribe.run();
    }

    /**
     * Waits until the holders have released their locks or the grace period has ended. Without a quorum the lease
     * cannot be renewed, so the wait is then at most {@code Campaign.AFTER_INTERRUPT}.
     */
    private void awaitReleases() {
        CompletableFuture<?> released =
                CompletableFuture.allOf(keeper.holds().stream().map(Hold::ended).toArray(CompletableFuture<?>[]::new));
        while (!released.isDone() && Waits.left(host, graceEnd).isPositive()) {
            boolean alone = group.node().glance(group.group().name()).inMinority();
            Duration wait = alone ? Campaign.AFTER_INTERRUPT : Duration.ofMillis(100);
            Waits.doneUninterruptibly(host, released, Waits.min(Waits.left(host, graceEnd), wait));
            if (alone) {
                return;
            }
        }
    }

    private void await(CompletableFuture<?> future, long deadline) {
        Waits.doneUninterruptibly(host, future, Waits.left(host, deadline));
    }
}
