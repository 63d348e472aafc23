package io.muster.service.management.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.internal.EntityInspection;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.problems.WorkCounts;
import io.muster.service.work.internal.WorkflowModule;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Samples the work of the cluster, so that a dashboard has its trend when it opens. Thread-safe. */
public final class WorkTrend {
    private static final Duration EVERY = Duration.ofSeconds(10);
    private static final int SAMPLES_MAX = 180;

    private final Services services;
    private final Host host;
    private final Driver driver;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long nextSample;

    /** The counts of executions and entity calls at one time, and the number of clients connected to this member. */
    public record Sample(Instant time, WorkCounts counts, long clients) {}

    WorkTrend(Services services) {
        this.services = services;
        this.host = services.node().host();
        this.nextSample = host.nanoTime();
        this.driver = new Driver(host, "muster-work-trend");
    }

    void start() {
        if (hasWork()) {
            driver.start(this::step);
        }
    }

    private boolean hasWork() {
        return services.runs(Service.WORKFLOWS) || services.runs(Service.ENTITIES);
    }

    private Duration step() {
        if (!Waits.left(host, nextSample).isPositive()) {
            nextSample = Waits.deadline(host, EVERY);
            add(sample());
        }
        return Driver.IDLE;
    }

    private WorkCounts count() {
        WorkCounts executions = services.runs(Service.WORKFLOWS)
                ? services.unwrap(WorkflowModule.class).counts()
                : WorkCounts.NONE;
        WorkCounts calls =
                services.runs(Service.ENTITIES) ? new EntityInspection(services.entities()).counts() : WorkCounts.NONE;
        return executions.plus(calls);
    }

    private Sample sample() {
        return new Sample(
                host.clock().instant(),
                count(),
                services.node().metrics().getOrDefault("muster_clients_connected", 0L));
    }

    private synchronized void add(Sample sample) {
        samples.addLast(sample);
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    /** Returns the samples, the oldest first. The last is taken now, unless a shard cannot be read. */
    List<Sample> samples() {
        List<Sample> all;
        synchronized (this) {
            all = new ArrayList<>(samples);
        }
        try {
            all.add(sample());
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "the work was not counted: " + e.getMessage());
        }
        return all;
    }

    void stop() {
        driver.stop();
    }
}
