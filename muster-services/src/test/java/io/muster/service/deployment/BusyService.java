package io.muster.service.deployment;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.EntityType;
import io.muster.service.job.JobOptions;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.lock.ClusterLock;
import io.muster.service.lock.Held;
import io.muster.service.queue.Rate;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.NextRun;
import io.muster.service.schedule.Schedule;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowOptions;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/** The rows of the deployment table: how an application keeps each service busy. */
enum BusyService {
    SCHEDULE(Service.LOCKS, false, 1),
    STORED_SCHEDULE(Service.WORKFLOWS, true, Integer.MAX_VALUE),
    SINGLETON(Service.LOCKS, false, 1),
    JOB(Service.WORKFLOWS, true, Integer.MAX_VALUE),
    QUEUE(Service.WORKFLOWS, true, 6),
    CONSUMER(Service.TOPICS, true, 1),
    LOCK(Service.LOCKS, false, 1),
    SEMAPHORE(Service.LOCKS, false, 3),
    RATE_LIMITER(Service.LOCKS, false, Integer.MAX_VALUE),
    COLLECTION(Service.COLLECTIONS, true, Integer.MAX_VALUE),
    ENTITY(Service.ENTITIES, true, Integer.MAX_VALUE),
    WORKFLOW(Service.WORKFLOWS, true, Integer.MAX_VALUE);

    /** The seconds of a run or an attempt, which outlast the grace of a stop. */
    private static final int LONG = 4;

    final Service service;
    final boolean storesValues;

    /** The most work that may run at once, under the parameters of either build. */
    final int concurrency;

    BusyService(Service service, boolean storesValues, int concurrency) {
        this.service = service;
        this.storesValues = storesValues;
        this.concurrency = concurrency;
    }

    /** What the application has been promised, and what it has done. Both have the labels of items. */
    static final class Ledger {
        final Set<String> due = Collections.synchronizedSet(new TreeSet<>());
        final List<String> done = new CopyOnWriteArrayList<>();

        /** The number of pieces of work that run on each node. */
        final Map<String, Integer> running = Collections.synchronizedMap(new TreeMap<>());

        final List<String> failedStarts = new CopyOnWriteArrayList<>();

        volatile int mostAtOnce;
    }

    /** One start of a node. {@code changed} selects the other parameters. */
    record Node<P extends Edition.Item, C>(Services on, Edition<P, C> edition, boolean changed, Ledger ledger) {
        void work(String label, long millis) throws InterruptedException {
            ledger.running.merge(on.node().id(), 1, Integer::sum);
            int all = ledger.running.values().stream().mapToInt(count -> count).sum();
            ledger.mostAtOnce = Math.max(ledger.mostAtOnce, all);
            try {
                on.node().host().sleep(ofMillis(millis));
                ledger.done.add(label);
            } finally {
                ledger.running.merge(on.node().id(), -1, Integer::sum);
            }
        }

        /** Makes a call once the node has joined the cluster. */
        void atStartup(Runnable call) {
            on.node().host().start("startup", () -> {
                try {
                    on.node().host().sleep(ofSeconds(3));
                    call.run();
                } catch (InterruptedException | ServiceException e) {
                    ledger.failedStarts.add(on.node().id());
                }
            });
        }

        <T> T either(T first, T second) {
            return changed ? second : first;
        }

        ActivityOptions attempts() {
            return either(
                    ActivityOptions.DEFAULT,
                    ActivityOptions.DEFAULT
                            .withRetries(3)
                            .withBackoff(Backoff.CONSTANT, ofSeconds(2))
                            .withMaxDelay(ofSeconds(9))
                            .withJitter(0.5)
                            .withNoRetryOn(ArithmeticException.class)
                            .withTimeout(ofMinutes(1))
                            .withTotalTimeout(ofHours(1)));
        }

        void registerJob(ActivityOptions attempts, Edition.Handler body) {
            JobOptions options = new JobOptions("send", ofHours(either(24, 2)), attempts);
            on.jobs().register(edition.worker().apply(body), "send", options, ofHours(either(24, 48)));
        }

        @SuppressWarnings("unchecked") // the class of an instance of that type
        Class<WorkflowCode<P, String>> flow() {
            return (Class<WorkflowCode<P, String>>)
                    edition.flow().apply(label -> {}).getClass();
        }
    }

    /** Returns the properties of a build. */
    Map<String, String> properties(boolean changed) {
        return switch (this) {
            case SINGLETON, LOCK -> Map.of("muster.lease.ttl", changed ? "6s" : "3s");
            case JOB, WORKFLOW -> changed ? Map.of("muster.queue.other.concurrency", "50") : Map.of();
            case QUEUE ->
                Map.of(
                        "muster.queue.mail.concurrency", changed ? "4" : "6",
                        "muster.queue.mail.rate", changed ? "20/2s" : "5/s",
                        "muster.queue.mail.key-concurrency", changed ? "3" : "2",
                        "muster.queue.mail.key-rate", changed ? "9/3s" : "2/s",
                        "muster.queue.mail.capacity", changed ? "500" : "1000");
            default -> Map.of();
        };
    }

    /** Does what the application does at its start. */
    <P extends Edition.Item, C> void declare(Node<P, C> node) {
        Services on = node.on();
        Edition<P, C> edition = node.edition();
        switch (this) {
            case SCHEDULE -> declareSchedule(node);
            case STORED_SCHEDULE -> declareStoredSchedule(node);
            case SINGLETON ->
                on.singletons().register("pump", context -> {
                    while (!context.cancelled()) {
                        // The next holder finishes the first item that is not done.
                        String label = "item " + node.ledger().done.size();
                        node.ledger().due.add(label);
                        node.work(label, 500);
                    }
                });
            case JOB ->
                node.registerJob(
                        node.attempts().withQueue(node.either("", "other")),
                        item -> node.work(item.label(), LONG * 1000));
            case QUEUE -> node.registerJob(node.attempts().withQueue("mail"), item -> node.work(item.label(), 2500));
            case CONSUMER -> {
                var topic = on.topics().durable("parcels", edition.type());
                node.atStartup(() -> topic.retain(
                        node.either(Retention.DEFAULT, new Retention(ofHours(1), 1 << 20, Retention.Policy.TRIM))));
                topic.consume("reader", message -> node.work(message.value().label(), 400));
            }
            case COLLECTION -> on.collections().map("carts", String.class, edition.type());
            case ENTITY ->
                on.entities()
                        .register(EntityType.builder(
                                        "cart",
                                        edition.cart(),
                                        self -> edition.entity()
                                                .apply(new Edition.Saver(
                                                        self,
                                                        item -> node.ledger()
                                                                .done
                                                                .add(item.label()))))
                                .maxIdle(ofSeconds(node.either(60, 1)))
                                .mailbox(node.either(1000, 200))
                                .maxDeliveries(node.either(5, 2))
                                .build());
            case WORKFLOW -> {
                Edition.Depot depot = on.workflowRegistry()
                        .activities(
                                Edition.Depot.class, label -> node.work(label, LONG * 1000), any -> node.attempts());
                var options = new WorkflowOptions("flow", 1, ofHours(node.either(24, 2)), node.either("", "other"));
                on.workflowRegistry()
                        .register(node.flow(), options, () -> edition.flow().apply(depot));
            }
            case LOCK, SEMAPHORE, RATE_LIMITER -> {}
        }
    }

    private static void declareSchedule(Node<?, ?> node) {
        Schedule schedule = node.either(
                Schedule.cron("*/10 * * * * *"),
                Schedule.every(ofSeconds(1))
                        .withNextRun(NextRun.FROM_END)
                        .withMisfire(Misfire.SKIP)
                        .withSkipIfOlderThan(ofHours(1))
                        .withRunAtOnce(true));
        node.on().schedules().register("billing", schedule, run -> {
            String label = "run of " + run.scheduledTime();
            node.ledger().due.add(label);
            for (int customer = 0; customer < 2 * LONG; customer++) {
                if (run.cancelled()) {
                    return;
                }
                node.on().node().host().sleep(ofSeconds(1));
            }
            node.work(label, 0);
        });
    }

    private static <P extends Edition.Item> void declareStoredSchedule(Node<P, ?> node) {
        Services on = node.on();
        node.registerJob(node.attempts(), item -> {
            String label = on.workflowRegistry().activityContext().workflowKey();
            node.ledger().due.add(label);
            node.work(label, LONG * 1000);
        });
        StoredSchedule times = node.either(
                StoredSchedule.every(ofSeconds(5)),
                StoredSchedule.cron("*/6 * * * * *", ZoneOffset.UTC)
                        .withOverlap(Overlap.QUEUE)
                        .withCatchUp(ofHours(1)));
        P argument = node.edition().parcel().apply("tenant");
        var job = node.edition().job().apply(on.jobs());
        node.atStartup(() -> on.storedSchedules().put("report", times, job, argument, StartOptions.DEFAULT));
    }

    /** Serves one request, and records the work that the application was promised. */
    <P extends Edition.Item, C> void call(Node<P, C> node, String id) throws Exception {
        Services on = node.on();
        Edition<P, C> edition = node.edition();
        P parcel = edition.parcel().apply(id);
        String key = "key" + Math.floorMod(id.hashCode(), 4);
        switch (this) {
            case SCHEDULE, STORED_SCHEDULE, SINGLETON -> {
                return;
            }
            case JOB -> edition.job().apply(on.jobs()).enqueue(id, parcel, StartOptions.DEFAULT);
            case QUEUE -> edition.job().apply(on.jobs()).enqueue(id, parcel, StartOptions.DEFAULT.withQueueKey(key));
            case CONSUMER -> on.topics().durable("parcels", edition.type()).publish(parcel);
            case LOCK -> hold(node, on.locks().lock("index"), id, 700);
            case SEMAPHORE -> hold(node, on.locks().semaphore("pool", node.either(2, 3)), id, 2500);
            case RATE_LIMITER -> {
                on.locks()
                        .rateLimiter("partner", Rate.parse(node.either("1/s", "4/5s")))
                        .acquire(ofMinutes(1));
                node.work(id, 0);
            }
            case COLLECTION -> {
                var carts = on.collections().map("carts", String.class, edition.type());
                var _ = carts.get(key);
                carts.put(key, parcel);
                carts.put(id, parcel);
                node.work(carts.get(id).label(), 0);
            }
            case ENTITY ->
                on.entities()
                        .of(edition.cart())
                        .ref(key)
                        .tell(cart -> edition.add().accept(cart, parcel));
            case WORKFLOW -> on.workflows().start(node.flow(), id, parcel);
        }
        node.ledger().due.add(parcel.label());
    }

    private static void hold(Node<?, ?> node, ClusterLock lock, String id, long millis) throws Exception {
        try (Held held = lock.acquire(ofMinutes(1))) {
            node.work(id, millis);
            if (!held.valid()) {
                throw new IllegalStateException("the lock was lost");
            }
        }
    }
}
