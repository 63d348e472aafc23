package io.muster.service.entity.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.codec.view.Secrets;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.problems.NewFailures;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.sharding.internal.PartWorker;
import io.muster.service.sharding.internal.ShardLeader;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the entities of one shard while this node leads it. An entity has threads only while it has work. */
final class EntityWorker implements PartWorker {
    static final int INSTANCES_MAX = 10_000;

    /**
     * Once a node has this many entities in memory, each new one evicts an idle one. The number is below {@code
     * INSTANCES_MAX} because an eviction takes a moment.
     */
    private static final int CROWDED = 9_000;

    /** The entities whose stored calls start between two scans while the heap is nearly exhausted. */
    private static final int CRITICAL_STARTS_MAX = 32;

    private static final int UNKNOWN_NAMES_MAX = 100;
    private static final int EXAMINED_MAX = 1000;
    private static final Duration HOLD = Duration.ofSeconds(2);

    private final ShardLeader<Inboxes, InboxCommand, Inboxes.Receipt> leader;
    private final EntityService service;
    private final EntityRegistry registry;
    private final SqlSteps sql;
    private final Host host;
    private final DirectCalls direct;
    private final NestedCalls nested;
    private final AtomicLong lastId = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    /** The entities in memory, the least recently used first. */
    private final LinkedHashMap<Address, Activation> entities = new LinkedHashMap<>();

    private final Set<String> unknown = new HashSet<>();
    private boolean ended;
    private int criticalStarts;

    EntityWorker(ShardLeader<Inboxes, InboxCommand, Inboxes.Receipt> leader, EntityService service, SqlSteps sql) {
        this.leader = leader;
        this.service = service;
        this.registry = service.registry();
        this.sql = sql;
        this.host = leader.node().host();
        this.direct = new DirectCalls(this);
        this.nested = new NestedCalls(this);
        leader.watchStalls(EntityWorker::failingCalls);
    }

    private void report(Inboxes.Dead dead) {
        NewFailures.counter(leader.node()).increment();
        if (dead.expired()) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.FAILURE_DROPPED + " dropped the dead letter " + dead.id() + " for " + dead.to()
                            + ", which was not requeued within 14 days");
        }
    }

    private static List<Stall> failingCalls(Inboxes inboxes, long now) {
        return inboxes.failing(EXAMINED_MAX).stream()
                .map(message -> new Stall(
                        WorkKind.ENTITY_CALL,
                        "entity " + message.call().to().type(),
                        "method '" + message.call().method() + "' keeps failing: " + Causes.of(message.failure()),
                        message.call().to() + ": " + message.failure(),
                        Duration.ofMillis(now - message.queuedAt())))
                .toList();
    }

    ShardLeader<Inboxes, InboxCommand, Inboxes.Receipt> leader() {
        return leader;
    }

    EntityService service() {
        return service;
    }

    EntityRegistry registry() {
        return registry;
    }

    SqlSteps sql() {
        return sql;
    }

    DirectCalls direct() {
        return direct;
    }

    NestedCalls nested() {
        return nested;
    }

    /** Returns an id that no other worker in the cluster returns. */
    String newId() {
        return leader.shard().name() + "/" + leader.token() + "/" + lastId.incrementAndGet();
    }

    /** Returns the number of entities in memory that cannot be evicted now. */
    int busy() {
        return locked(() -> (int)
                entities.values().stream().filter(entity -> !entity.idle()).count());
    }

    /** Returns the entity if it is in memory. Needs the lock. */
    @Nullable
    Activation find(Address address) {
        return entities.get(address);
    }

    void count(Activation entity, String outcome) {
        entity.model().calls(outcome, leader.node().telemetry()).increment();
    }

    /** Runs code, which must not wait, under the lock of the mailboxes. */
    <T extends @Nullable Object> T locked(Supplier<T> code) {
        lock.lock();
        try {
            return code.get();
        } finally {
            lock.unlock();
        }
    }

    void change(Runnable code) {
        locked(() -> {
            code.run();
            return true;
        });
    }

    @Override
    public void notice(Object notice) {
        if (notice instanceof Inboxes.StateDeleted deleted) {
            change(() -> Optional.ofNullable(find(deleted.of())).ifPresent(Activation::outdate));
            return;
        }
        if (notice instanceof Inboxes.Dead dead) {
            report(dead);
            return;
        }
        Address address = (Address) notice;
        EntityModel model = registry.find(address.type());
        change(() -> {
            if (model == null) {
                warnOnce("the entity type '" + address.type() + "'");
                reportWaiting(
                        address,
                        Definition.entity(address.type(), List.of()),
                        "the entity type '" + address.type() + "'");
                return;
            }
            // Checks for a waiting message, because the one that caused the notice may have been delivered already.
            boolean wanted = entities.containsKey(address)
                    || leader.read(inboxes ->
                            inboxes.next(address, Set.of(), model.type().concurrency() == 1) != null);
            // The next scan finds the calls that are left waiting.
            wanted = wanted
                    && (!NodeInternals.of(leader.node()).heap().isCritical() || criticalStarts++ < CRITICAL_STARTS_MAX);
            Activation entity = wanted ? activate(address, model) : null;
            if (entity != null) {
                dispatch(entity);
            }
        });
    }

    void reportWaiting(Address address, Definition need, String lacking) {
        registry.waiting().report("entity " + address, leader.shard().name(), need, lacking);
    }

    Host host() {
        return host;
    }

    /**
     * Suspends an entity's stored calls for {@code HOLD}, because only a newer build can read the next call or the
     * state.
     */
    void hold(Activation entity, Unreadable newer) {
        reportWaiting(entity.address(), newer.need(), newer.lacking());
        change(() -> entity.heldUntil = Waits.deadline(host, HOLD));
    }

    private void warnOnce(String what) {
        if (unknown.size() < UNKNOWN_NAMES_MAX && unknown.add(what)) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.ENTITY_CODE_ABSENT + " messages in "
                            + leader.shard().name() + " wait for a leader that knows " + what);
        }
    }

    @Override
    public void scan() {
        change(() -> criticalStarts = 0);
        leader.read(Inboxes::addresses).stream().sorted().forEach(this::notice);
        direct.closeIdleStreams();
        change(() -> {
            long now = host.nanoTime();
            boolean crowded = registry.instances().get() >= CROWDED;
            int pressed = crowded ? entities.size() / 10 + 1 : 0;
            for (Activation entity : List.copyOf(entities.values())) {
                if (entity.idle()
                        && (pressed-- > 0
                                || Duration.ofNanos(now - entity.usedAt)
                                                .compareTo(entity.type().maxIdle())
                                        >= 0)) {
                    evict(entity);
                }
            }
        });
        int prefix = Delivery.SQL_PREFIX.length();
        if (!leader.isPaused() && sql.compare(leader.rewind())) {
            sql.sweep(
                    leader.shard().name(),
                    Delivery.SQL_PREFIX,
                    key -> leader.read(inboxes -> inboxes.message(key.substring(prefix)) != null));
        }
    }

    /**
     * Returns the entity's activation, creating it if necessary. Returns null if this node is still starting or has no
     * room. Needs the lock.
     */
    @Nullable
    Activation activate(Address address, EntityModel model) {
        Activation known = entities.get(address);
        if (known != null || ended || registry.contexts().gate().isClosed()) {
            return known;
        }
        if (registry.instances().get() >= CROWDED) {
            entities.values().stream().filter(Activation::idle).findFirst().ifPresent(this::evict);
        }
        if (registry.instances().incrementAndGet() > INSTANCES_MAX) {
            registry.instances().decrementAndGet();
            return null;
        }
        Activation made = new Activation(address, model);
        made.usedAt = host.nanoTime();
        entities.put(address, made);
        return made;
    }

    /** Starts a thread for each job that may run now. Needs the lock. */
    void dispatch(Activation entity) {
        while (entity.threads < entity.type().concurrency() && !entity.evicting) {
            Activation.Job job = take(entity);
            if (job == null) {
                return;
            }
            entity.threads++;
            startThread(entity, job);
        }
    }

    private void startThread(Activation entity, Activation.Job first) {
        if (!leader.start("muster-entity", () -> work(entity, first), () -> finish(entity, first, false))) {
            finish(entity, first, false);
        }
    }

    /** Returns the entity's next job, or null. Stored and best-effort calls alternate, so that neither kind starves. */
    private Activation.@Nullable Job take(Activation entity) {
        Inboxes.Message message = entity.mailboxFirst && !entity.mailbox.isEmpty() ? null : nextStored(entity);
        if (!leader.accepting()) {
            return null;
        }
        RpcMethod method =
                message == null ? null : entity.model().method(message.call().method());
        if (message != null && method != null) {
            entity.mailboxFirst = true;
            entity.resumedWait = null;
            entity.delivering.add(message.id());
            return new Delivery(this, entity, message, method);
        }
        if (message != null) {
            String name = message.call().method();
            reportWaiting(
                    entity.address(),
                    Definition.entity(entity.address().type(), List.of(name)),
                    "the method '" + name + "'");
            warnOnce("the method '" + message.call().method() + "' of '"
                    + entity.type().name() + "'");
        }
        Activation.Job job = entity.mailbox.poll();
        entity.mailboxFirst = false;
        entity.bestEffortRunning += job == null ? 0 : 1;
        return job;
    }

    /**
     * Returns the next stored message that may run, or null. The caller must hold the lock, under which a message
     * leaves {@code delivering} only after its outcome is in the state.
     *
     * <p>This method must not throw. Otherwise a call that is already in the mailbox would be reported as refused, be
     * sent again, and run twice.
     */
    private Inboxes.@Nullable Message nextStored(Activation entity) {
        if (entity.heldUntil != null && Waits.left(host, entity.heldUntil).isPositive()) {
            return null;
        }
        boolean inOrder = entity.type().concurrency() == 1;
        try {
            Inboxes.Message next = leader.<Inboxes.@Nullable Message>read(
                    inboxes -> inboxes.next(entity.address(), entity.delivering, inOrder));
            // A copy answers its own callers, but delivers no tell: a delayed one does not show who has stored it.
            return next != null
                            && leader.isPaused()
                            && (next.call().keepReply() == 0 || leader.mayPrecedeRecovery(next.queuedAt()))
                    ? null
                    : next;
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> entity.address() + " waits for the next scan after " + e.getMessage());
            return null;
        }
    }

    DueWork track(Activation entity) {
        return leader.track(WorkKind.ENTITY_CALL, "entity " + entity.address().type());
    }

    private void work(Activation entity, Activation.Job first) throws InterruptedException {
        DueWork progress = track(entity);
        for (Activation.Job job = first; job != null; ) {
            boolean completed = false;
            try {
                leader.code().enter();
                progress.begin("a call does not return", entity.address().id());
                job.run();
                completed = true;
            } finally {
                progress.end();
                leader.code().leave();
                job = finish(entity, job, completed);
            }
        }
    }

    /** Ends a job, and returns the next one for the same thread. */
    private Activation.@Nullable Job finish(Activation entity, Activation.Job job, boolean goOn) {
        job.refuse();
        return this.<Activation.@Nullable Job>locked(() -> {
            if (job instanceof Delivery delivery) {
                entity.delivering.remove(delivery.messageId());
            } else {
                entity.bestEffortRunning--;
            }
            entity.threads--;
            entity.usedAt = host.nanoTime();
            if (ended) {
                discardIfUnused(entity);
                return null;
            }
            entities.putLast(entity.address(), entity);
            Activation.Job next = goOn ? take(entity) : null;
            entity.threads += next == null ? 0 : 1;
            return next;
        });
    }

    private void evict(Activation entity) {
        entity.evicting = true;
        entity.threads++;
        Runnable keep = () -> afterEviction(entity, false);
        boolean started = leader.start(
                "muster-entity",
                () -> {
                    boolean gone = false;
                    try {
                        EntityRun.Ending<Boolean> asked =
                                new EntityRun(this, entity, null, "", null).attempt(entity::mayGo);
                        if (asked.failure() != null) {
                            Driver.LOG.log(
                                    Level.WARNING,
                                    "the @OnIdle method of " + entity.address() + " failed",
                                    Secrets.masked(asked.failure(), entity.stateSecrets()));
                        }
                        gone = !Objects.equals(asked.value(), false);
                        if (gone) {
                            entity.reset();
                        }
                    } finally {
                        afterEviction(entity, gone);
                    }
                },
                keep);
        if (!started) {
            keep.run();
        }
    }

    private void afterEviction(Activation entity, boolean gone) {
        change(() -> {
            entity.evicting = false;
            entity.threads--;
            entity.usedAt = host.nanoTime();
            if (ended) {
                discardIfUnused(entity);
                return;
            }
            entities.putLast(entity.address(), entity);
            dispatch(entity);
            if (gone && entity.idle()) {
                entities.remove(entity.address());
                registry.instances().decrementAndGet();
            }
        });
    }

    /** Refuses the queued best-effort calls, and disposes of each entity once its last thread has finished. */
    void end() {
        change(() -> {
            ended = true;
            for (Activation entity : List.copyOf(entities.values())) {
                entity.mailbox.forEach(Activation.Job::refuse);
                entity.mailbox.clear();
            }
        });
        direct.closeAllStreams();
        List<Activation> unused = locked(() -> List.copyOf(entities.values()).stream()
                .filter(this::removeIfUnused)
                .toList());
        unused.forEach(Activation::reset);
    }

    private boolean removeIfUnused(Activation entity) {
        boolean removed = entity.threads == 0 && entities.remove(entity.address(), entity);
        if (removed) {
            registry.instances().decrementAndGet();
        }
        return removed;
    }

    private void discardIfUnused(Activation entity) {
        if (removeIfUnused(entity)) {
            host.start("muster-entity", entity::reset);
        }
    }
}
