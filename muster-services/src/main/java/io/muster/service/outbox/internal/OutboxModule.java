package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.outbox.Outbox;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.service.schedule.SingletonContext;
import io.muster.service.sharding.internal.ShardModule;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the outbox of one node. It has no group, and is idle until the node has a database. A client only writes
 * rows.
 */
public final class OutboxModule implements ServiceModule, ProblemSource {
    private static final String SINGLETON = "muster-outbox";
    private static final String RELAY = "the relay of the outbox";
    private static final int SCAN_MAX = 500;
    private static final int SAMPLE = 500;
    private static final Duration SCAN_AGAIN = Duration.ofMillis(50);
    private static final Duration SURVEY_EVERY = Duration.ofSeconds(5);

    private final Database database;
    private final Clients clients;
    private final Supplier<ShardModule> shards;
    private final Supplier<ClusterSingletons> singletons;
    private final CallContexts contexts;
    private final Stalls stalls;
    private volatile @Nullable Running running;
    private volatile OutboxTable.Survey survey = OutboxTable.Survey.EMPTY;

    /**
     * The problems of the latest survey. Null until this node has read the table, so that a node without the database
     * does not hide the problems that others report.
     */
    private volatile @Nullable List<Problem> problems;

    private boolean registered;
    private long nextSurvey;

    private record Running(
            Host host,
            Connections connections,
            OutboxTable table,
            Relay relay,
            Workers workers,
            Driver monitor,
            Driver releaser,
            OutboxClient client) {}

    /** Creates the module; the locks must start before it. */
    public OutboxModule(
            Database database,
            Clients clients,
            Supplier<ShardModule> shards,
            Supplier<ClusterSingletons> singletons,
            CallContexts contexts,
            Stalls stalls) {
        this.contexts = contexts;
        this.database = database;
        this.clients = clients;
        this.shards = shards;
        this.singletons = singletons;
        this.stalls = stalls;
    }

    @Override
    public void start(MusterNode node) {
        Host host = node.host();
        Connections connections = new Connections(database, host);
        String cluster = ServiceKeys.externalName(node.config());
        OutboxTable table = new OutboxTable(connections, cluster, host);
        KeyReleases releases = new KeyReleases(node, clients, shards);
        Driver releaser = Driver.forUserCode(host, "muster-outbox-keys");
        Relay relay = new Relay(
                node, table, new TargetOrder(connections, cluster), new Sender(clients, table, releases), releases);
        boolean client = node.config().client();
        Workers workers = new Workers(
                host,
                client
                        ? batch -> RelayRequests.send(node, batch)
                        : batch -> !NodeInternals.of(node).pause().isPaused()
                                && relay.relay(batch, running().workers()::submitSuccessor));
        OutboxStarts starts = new OutboxStarts(database, table);
        contexts.usePendingStarts(starts);
        // A JDBC driver may block for a long time, so it must not run on the shared threads of the services.
        Driver monitor = Driver.forUserCode(host, "muster-outbox-monitor");
        running = new Running(
                host,
                connections,
                table,
                relay,
                workers,
                monitor,
                releaser,
                new OutboxClient(clients, database, connections, table, workers, starts));
        workers.start();
        if (client) {
            return;
        }
        RelayRequests.serve(node, batch -> {
            if (database.source() != null) {
                workers.submit(batch);
            }
        });
        node.telemetry().gauge("muster_outbox_rows", () -> survey.rows());
        node.telemetry().gauge("muster_outbox_dead_letters", () -> survey.dead());
        node.telemetry().gauge("muster_outbox_oldest_seconds", () -> {
            OutboxTable.Oldest oldest = survey.oldest();
            return oldest == null ? 0 : Math.max(0, LogClock.timeOfDay(host).toEpochMilli() - oldest.created()) / 1000;
        });
        nextSurvey = host.nanoTime();
        monitor.start(this::monitor);
        releaser.start(releases::flush);
    }

    private Running running() {
        return Objects.requireNonNull(running, "the outbox has not started");
    }

    /** Returns the outbox of the started node, and begins to create its table before a transaction needs it. */
    public Outbox outbox() {
        if (database.source() != null) {
            var _ = running().connections().beginCreation();
        }
        return running().client();
    }

    private Duration monitor() {
        Running on = running();
        if (database.source() == null) {
            return Driver.IDLE;
        }
        if (!registered) {
            // The handle is not needed: the lock service ends the singleton when the node drains.
            var _ = singletons.get().register(SINGLETON, this::recover);
            registered = true;
        }
        try {
            on.relay().deleteDelivered();
            if (!Waits.left(on.host(), nextSurvey).isPositive()) {
                report(on.table().survey());
                problems = deadLetters(on, survey.dead());
                nextSurvey = Waits.deadline(on.host(), SURVEY_EVERY);
            }
        } catch (ServiceException e) {
            stalls.failed(WorkKind.OUTBOX, RELAY, e.getMessage());
        }
        return Driver.IDLE;
    }

    private static List<Problem> deadLetters(Running on, long count) {
        ProblemKind kind = ProblemKind.OUTBOX_DEAD_LETTERS;
        List<Problem> sample = count == 0
                ? List.of()
                : on.client().deadLetters("", SAMPLE).stream()
                        .map(letter -> kind.inCluster(letter.kind(), Causes.of(letter.failure()), 1, letter.failure()))
                        .toList();
        return sample.size() < SAMPLE ? sample : Findings.sampled(kind, "", count, sample);
    }

    /** Reports the dead letters of the latest survey. It does not query the database, which may not answer. */
    @Override
    public void findProblems(Findings findings) {
        findings.addIfHeld("outbox", () -> Optional.ofNullable(problems));
    }

    /**
     * Stores a survey, and reports a stall if the oldest row is unchanged. Every node does this, because the outbox's
     * singleton does not run without a quorum.
     */
    private void report(OutboxTable.Survey next) {
        OutboxTable.Oldest before = survey.oldest();
        OutboxTable.Oldest oldest = next.oldest();
        survey = next;
        if (oldest != null && before != null && oldest.id().equals(before.id())) {
            stalls.failed(WorkKind.OUTBOX, RELAY, oldest.text());
        } else {
            stalls.clear(RELAY);
        }
    }

    /**
     * The task of the outbox's singleton: it relays all due batches. It keeps no cursor, so the order in which
     * transactions commit does not matter.
     */
    private void recover(SingletonContext context) throws InterruptedException {
        Running on = running();
        while (!context.cancelled()) {
            boolean more = on.workers().busy();
            try {
                if (!more) {
                    List<String> due = on.table().dueBatches(SCAN_MAX);
                    due.forEach(on.workers()::submit);
                    more = due.size() == SCAN_MAX;
                }
            } catch (ServiceException e) {
                Driver.LOG.log(Level.DEBUG, "the outbox was not scanned", e);
            }
            context.sleep(more ? SCAN_AGAIN : Driver.IDLE);
        }
    }

    @Override
    public void drain(Duration grace) {
        running().monitor().stop();
        running().workers().drain(grace);
        running().relay().stop();
        running().releaser().stop();
    }

    @Override
    public void stop() {
        stalls.clear(RELAY);
    }
}
