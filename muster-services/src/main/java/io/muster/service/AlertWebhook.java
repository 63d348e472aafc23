package io.muster.service;

import io.muster.ClusterEvent;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.config.JdkModules;
import io.muster.duty.ExponentialBackoff;
import io.muster.json.Json;
import io.muster.service.internal.Driver;
import io.muster.service.internal.EventFilter;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.problems.PlannedStops;
import io.muster.service.internal.problems.ProblemChanges;
import io.muster.service.internal.problems.ProblemMonitor;
import java.lang.System.Logger.Level;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Posts selected events and problems in batches. It has its own thread, and a listener that only fills a queue. */
final class AlertWebhook {
    static final int QUEUE = 1024;
    private static final int BATCH = 100;
    private static final int PAUSE_UNITS_MAX = 60;
    private static final int TIMEOUT_UNITS = 10;
    private static final int LOOK_UNITS = 2;
    private static final int LASTING_UNITS = 10;
    private static final int REPOST_UNITS = 300;
    private static final String PROBLEM = "Problem";
    private static final String SOLVED = "ProblemSolved";
    private static final Duration LAST_ATTEMPT = Duration.ofSeconds(2);
    private static final String EVENTS = ServiceKeys.ALERTS_EVENTS.name();
    private static final String DEFAULT_EVENTS = "QuorumLost, QuorumRegained, MemberSuspected, StorageFailed,"
            + " ApplyHalted, Diverged, SnapshotFailed, DiskLow, DiskRecovered, Custom, Problem, ProblemSolved";

    private record Alert(Instant time, String type, String summary, Map<String, @Nullable Object> fields) {}

    private final WebhookEndpoint endpoint;
    private final MusterConfig.Node identity;
    private final EventFilter filter;
    private final long attempts;
    private final Duration unit;
    private final BlockingQueue<Alert> queue = new ArrayBlockingQueue<>(QUEUE);
    private final AtomicLong missed = new AtomicLong();
    private final AtomicBoolean hasDropped = new AtomicBoolean();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile IntConsumer onDrop = _ -> {};
    private final Set<String> withoutQuorum = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Thread sender;
    private volatile @Nullable PlannedStops planned;

    private AlertWebhook(WebhookEndpoint endpoint, MusterConfig config, Duration unit) {
        this.endpoint = endpoint;
        this.identity = config.node();
        this.unit = unit;
        this.attempts = config.get(ServiceKeys.ALERTS_ATTEMPTS);
        try {
            this.filter =
                    new EventFilter(config.get(ServiceKeys.ALERTS_EVENTS).orElse(DEFAULT_EVENTS), PROBLEM, SOLVED);
        } catch (IllegalArgumentException e) {
            throw WebhookEndpoint.rejected(EVENTS, String.valueOf(e.getMessage()));
        }
    }

    static Optional<AlertWebhook> of(MusterConfig config) {
        return of(config, Duration.ofSeconds(1));
    }

    /** Returns the webhook, if one is configured. Its pauses and timeouts are multiples of {@code unit}. */
    static Optional<AlertWebhook> of(MusterConfig config, Duration unit) {
        if (config.get(ServiceKeys.ALERTS_WEBHOOK_URL).isPresent()) {
            JdkModules.require("the alert webhook", "java.net.http");
        }
        return WebhookEndpoint.of(config).map(endpoint -> new AlertWebhook(endpoint, config, unit));
    }

    void start(MusterNode node) {
        LongAdder sent = node.telemetry().counter("muster_alerts_total{outcome=\"sent\"}");
        LongAdder dropped = node.telemetry().counter("muster_alerts_total{outcome=\"dropped\"}");
        onDrop = count -> {
            dropped.add(count);
            missed.addAndGet(count);
            hasDropped.set(true);
        };
        PlannedStops stops = new PlannedStops(node);
        planned = stops;
        node.listen(event -> {
            if (isNews(event, stops)) {
                offer(event, node.host().clock().instant());
            }
        });
        // Uses a plain thread, not one of the Host: it waits for a real socket, which a simulated task must not do.
        sender = Thread.ofPlatform().daemon().name("muster-alerts").start(() -> run(sent));
    }

    /**
     * Returns false for the events that a planned restart causes: a suspicion of the stopped member, and a regained
     * quorum that was never reported as lost.
     */
    private boolean isNews(ClusterEvent event, PlannedStops stops) {
        return switch (event) {
            case ClusterEvent.MemberSuspected suspected -> !stops.isExcused(suspected.node());
            case ClusterEvent.QuorumLost lost -> withoutQuorum.add(lost.group());
            case ClusterEvent.QuorumRegained regained -> withoutQuorum.remove(regained.group());
            default -> true;
        };
    }

    /** Tells the other members that the coming absence of this node is no failure. */
    void announceStop() {
        Optional.ofNullable(planned).ifPresent(PlannedStops::announce);
    }

    boolean postsProblems() {
        return filter.accepts(PROBLEM, Map.of()) || filter.accepts(SOLVED, Map.of());
    }

    /**
     * Starts a driver that posts each lasting problem, even one that predates this start, and posts when it is solved.
     */
    void watch(ProblemMonitor monitor, Host host) {

        ProblemChanges changes = new ProblemChanges(identity.id(), unit.multipliedBy(LASTING_UNITS));
        AtomicLong nextLook = new AtomicLong(host.nanoTime());
        AtomicLong nextRepost = new AtomicLong(Waits.deadline(host, unit.multipliedBy(REPOST_UNITS)));
        Driver driver = Driver.dedicated(host, "muster-alert-problems");
        driver.start(() -> {
            if (isStopping()) {
                driver.stop();
            } else if (!Waits.left(host, nextLook.get()).isPositive()) {
                ProblemMonitor.View view = monitor.view();
                if (!Waits.left(host, nextRepost.get()).isPositive() && hasDropped.getAndSet(false)) {
                    nextRepost.set(Waits.deadline(host, unit.multipliedBy(REPOST_UNITS)));
                    changes.repost(view);
                }
                for (ProblemChanges.Change change :
                        changes.update(view, host.nanoTime(), Objects.requireNonNull(planned)::explains)) {
                    Map<String, @Nullable Object> fields = Json.fields(change.problem());
                    fields.remove("example");
                    offer(new Alert(
                            host.clock().instant(),
                            change.solved() ? SOLVED : PROBLEM,
                            (change.solved() ? "Solved: " : "")
                                    + change.problem().summary(),
                            fields));
                }
                // Each check queries all other nodes, so a large cluster checks less often.
                long units = LOOK_UNITS * Math.ceilDiv(view.posters().size(), 10L);
                nextLook.set(Waits.deadline(host, unit.multipliedBy(units)));
            }
            return unit;
        });
    }

    private void offer(ClusterEvent event, Instant time) {
        String type = event.getClass().getSimpleName();
        String summary = event instanceof ClusterEvent.Custom custom ? custom.name() : type + " " + event.node();
        offer(new Alert(time, type, summary, Json.fields((Record) event)));
    }

    private void offer(Alert alert) {
        if (!isStopping() && filter.accepts(alert.type(), alert.fields())) {
            while (!queue.offer(alert)) {
                onDrop.accept(queue.poll() == null ? 0 : 1);
            }
        }
    }

    private void run(LongAdder sent) {
        HttpClient http = WebhookEndpoint.newClient();
        try {
            // The pause lets events that occur in several groups at once go into one batch.
            while (!pause(unit) || !queue.isEmpty()) {
                List<Alert> batch = new ArrayList<>();
                if (queue.drainTo(batch, BATCH) == 0) {
                    continue;
                }
                long reported = missed.get();
                if (deliver(http, body(batch, reported))) {
                    missed.addAndGet(-reported);
                    sent.add(batch.size());
                } else {
                    onDrop.accept(batch.size());
                }
            }
        } catch (InterruptedException e) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.WEBHOOK_FAILED + " the node has stopped before the webhook took its last alerts");
        } finally {
            http.shutdownNow();
        }
    }

    private boolean deliver(HttpClient http, String body) throws InterruptedException {
        ExponentialBackoff backoff = ExponentialBackoff.doubling(unit, unit.multipliedBy(PAUSE_UNITS_MAX));
        for (int attempt = 1; ; attempt++) {
            WebhookEndpoint.Failure failure = endpoint.post(http, body, unit.multipliedBy(TIMEOUT_UNITS));
            if (failure == null) {
                return true;
            }
            boolean last = !failure.retryable() || attempt >= attempts || isStopping();
            if (last || attempt == 1) {
                Driver.LOG.log(
                        Level.WARNING,
                        ServiceCodes.WEBHOOK_FAILED + " the webhook at " + failure.text() + "; the alerts are "
                                + (last ? "dropped" : "sent again") + ". Check the receiver and muster.alerts.*");
            }
            if (last) {
                return false;
            }
            pause(backoff.after(attempt));
        }
    }

    private String body(List<Alert> batch, long lost) {
        String summary = batch.stream().map(Alert::summary).distinct().collect(Collectors.joining(", "));
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("id", UUID.randomUUID());
        body.put("text", "Node " + identity.id() + " of cluster " + identity.clusterName() + " reports: " + summary);
        body.put("cluster", identity.clusterName());
        body.put("node", identity.id());
        body.put("missed", lost);
        body.put(
                "events",
                batch.stream()
                        .map(alert -> Map.of("time", alert.time(), "type", alert.type(), "fields", alert.fields()))
                        .toList());
        return Json.write(body);
    }

    /** Waits for the given time. Returns true at once if the node is stopping. */
    private boolean pause(Duration time) throws InterruptedException {
        return stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Stops the sender after one short attempt to post the queued alerts, which may explain why the node stops. */
    void stop() {
        announceStop();
        stopping.countDown();
        Thread thread = sender;
        if (thread != null) {
            try {
                thread.join(LAST_ATTEMPT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            thread.interrupt();
        }
    }
}
