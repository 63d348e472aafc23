package io.muster.service;

import static io.muster.service.ScrapedCluster.LIMIT;
import static io.muster.service.ScrapedCluster.labelled;
import static io.muster.service.ScrapedCluster.sum;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.DataDirectory;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.service.ScrapedCluster.Counter;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.outbox.ConnectionOutbox;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.testing.process.Await;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Evaluates {@code config/deploy/alerts.yaml} with {@code promtool} on the scrapes of real nodes. Each scenario leads a
 * cluster through healthy and faulty states, and names all alerts that must fire in each of them.
 */
@Tag("deep")
@Tag("external")
@SuppressWarnings("UnnecessaryLambda") // the constants name what a piece of work does
class AlertRulesRealTimeTest {
    private static final Runnable NOTHING = () -> {};
    private static final Runnable SLOW =
            () -> LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    private static final Runnable FAIL = () -> {
        throw new IllegalStateException("a fault of the test");
    };

    @TempDir
    Path directory;

    private interface Scenario {
        void run(ScrapedCluster cluster) throws Exception;
    }

    public interface Mailer {
        @Rpc(persisted = true)
        void send(String text);
    }

    public interface Partner {
        void call(String input);
    }

    public record Order(Partner partner) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext context) {
            partner.call(input);
            if (input.equals("bug")) {
                throw new IllegalStateException("a bug");
            }
            return context.receive("approval", String.class);
        }
    }

    @Test
    void eachAlertFiresInItsStateAndInNoOther() throws Exception {
        Optional<Path> promtool = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(each -> Path.of(each, "promtool"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(promtool.isPresent(), "promtool is not on the PATH, so the alert rules were not checked");
        Map<String, Scenario> scenarios = Map.of(
                "absent", AlertRulesRealTimeTest::absentNodes,
                "replicas", AlertRulesRealTimeTest::faultyReplicas,
                "releases", AlertRulesRealTimeTest::releases,
                "work", AlertRulesRealTimeTest::faultyWork,
                "load", AlertRulesRealTimeTest::load,
                "outbox", AlertRulesRealTimeTest::outbox,
                "operations", AlertRulesRealTimeTest::operations,
                "edited", AlertRulesRealTimeTest::editedScrapes);
        Set<String> fired = ConcurrentHashMap.newKeySet();
        List<Future<?>> results = new ArrayList<>();
        // The scenarios mostly wait, some of them for 15 s.
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            scenarios.forEach((name, scenario) -> results.add(threads.submit(() -> {
                ScrapedCluster cluster = new ScrapedCluster(Files.createDirectory(directory.resolve(name)));
                try (cluster) {
                    scenario.run(cluster);
                }
                cluster.timeline.check(promtool.get(), cluster.directory);
                return fired.addAll(cluster.timeline.expectedAlerts());
            })));
        }
        assertAll(results.stream().map(result -> result::get));
        assertEquals(
                Pattern.compile("- alert: (\\w+)")
                        .matcher(Files.readString(AlertTimeline.RULES))
                        .results()
                        .map(rule -> rule.group(1))
                        .collect(Collectors.toCollection(TreeSet::new)),
                new TreeSet<>(fired),
                "each rule needs a state in which it fires");
    }

    private static void absentNodes(ScrapedCluster cluster) {
        cluster.peers("n1", "n2", "n3");
        cluster.start("n1", "n2", "n3");
        cluster.write("n1");
        cluster.healthy("three voters");
        cluster.hide(cluster.on("n1").node().awaitLeader(LIMIT));
        cluster.state("the leader runs, but cannot be scraped").fires("NodeDown");
        cluster.start("client");
        cluster.write("client");
        cluster.healthy("three voters and a client");
        cluster.start("learner");
        cluster.write("learner");
        cluster.healthy("three voters, a client and a learner");
        cluster.stop("client");
        cluster.state("the client is down").fires("NodeDown");
        cluster.start("client");
        cluster.stop("learner");
        cluster.state("the learner is down", "node-absent").fires("NodeDown", "MemberUnreachable");
        cluster.start("learner");
        cluster.healthy("the learner is back");
        cluster.stop("n3");
        cluster.state("no further voter may fail", "node-absent")
                .when(labelled("muster_failures_tolerated", "n1"), 0)
                .fires("NodeDown", "MemberUnreachable");
        cluster.stop("n2");
        cluster.state("most voters are down", "node-absent", "no-quorum", "node-unready")
                .fires("NodeDown", "MemberUnreachable", "NoLeader", "NoQuorum", "NodeUnready");
        cluster.stop("client", "learner", "n1");
        cluster.state("all nodes are down").fires("NodeDown");
    }

    private static void faultyReplicas(ScrapedCluster cluster) {
        cluster.properties.put("muster.divergence", "report");
        cluster.peers("n1", "n2", "witness");
        cluster.start("n1", "n2", "witness");
        cluster.write("n1");
        cluster.healthy("two voters and a witness");
        cluster.start("learner", "client");
        cluster.write("learner");
        cluster.write("client");
        cluster.healthy("two voters, a witness, a learner and a client");

        cluster.machine("learner").onApply = SLOW;
        try {
            Group group = cluster.on("n1").node().group("default");
            for (int batch = 0; batch < 11; batch++) {
                IntStream.range(0, 1_000)
                        .mapToObj(i -> group.<Long>writeAsync(1, LIMIT))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            cluster.state("the learner lags", "node-unready")
                    .when(all -> lag(all, "learner") > 10_000)
                    .fires("ApplyLag", "NodeUnready");
        } finally {
            cluster.machine("learner").onApply = NOTHING;
        }
        // The witness applies none of these writes, which is no lag.
        cluster.state("the learner has caught up")
                .when(all -> lag(all, "learner") == 0)
                .fires();

        cluster.machine("learner").total += 100;
        cluster.write("n1");
        cluster.state("a replica differs", "fork").fires("ReplicasDiverged");
        cluster.on("n1").node().administration().adoptState("default", "n1", LIMIT);
        cluster.healthy("the replica is repaired");
        cluster.stop("witness");
        cluster.state("the witness is down", "node-absent").fires("NodeDown", "MemberUnreachable");
    }

    private static long lag(Map<String, Long> samples, String id) {
        return sum(samples, labelled("muster_raft_commit_index{group=\"default\"}", id))
                - sum(samples, labelled("muster_raft_applied_index{group=\"default\"}", id));
    }

    private static void releases(ScrapedCluster cluster) {
        cluster.services = List.of();
        cluster.peers("n1", "n2", "n3");
        cluster.start("n1", "n2", "n3");
        cluster.write("n1");
        cluster.state("a release is active").when("muster_release_in_force", 3).fires();

        Counter unloadable = build("unloadable");
        unloadable.onLoad = FAIL;
        cluster.start("n3", unloadable);
        cluster.state("a build has failed its trial", "switch-waiting", "node-unready")
                .fires("ReleaseWaiting", "NodeUnready");
        cluster.start("n3", build("2"));
        cluster.state("a rollout has begun").when("muster_release_standby", 1).fires();
        cluster.start("n2", build("3"));
        cluster.state("each voter has its own build", "lasting-standby")
                .when("muster_release_standby", 2)
                .fires("LastingStandby");
    }

    private static Counter build(String version) {
        Counter machine = new Counter();
        machine.version = version;
        return machine;
    }

    private static void register(Services services, Partner partner) {
        Partner activity =
                services.workflowRegistry().activities(Partner.class, partner, name -> ActivityOptions.DEFAULT);
        services.workflowRegistry().register(Order.class, WorkflowOptions.named("order"), () -> new Order(activity));
        Mailer mailer = partner::call;
        services.entities()
                .register(EntityType.builder("mailer", Mailer.class, context -> mailer)
                        .maxDeliveries(1)
                        .build());
    }

    private static void faultyWork(ScrapedCluster cluster) throws Exception {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        cluster.properties.put("muster.problems.stuck-after", "5s");
        cluster.properties.put("muster.shard.max-bytes", "1MiB");
        cluster.application = services -> register(services, input -> {
            if (input.equals("fail")) {
                FAIL.run();
            } else if (input.equals("hang")) {
                answered.join();
            }
        });
        cluster.start("n1");
        Services node = cluster.on("n1");
        cluster.healthy("one voter");

        node.workflows().start(Order.class, "first", "fail");
        cluster.state("a workflow has failed", "failed-work")
                .when("muster_work_failures_total", 1)
                .fires("FailedWork", "NewFailure");
        cluster.state("the failure is old", "failed-work").fires("FailedWork");
        node.workflows().execution("order", "first").delete();
        node.workflows().start(Order.class, "second", "bug");
        cluster.state("a workflow is parked", "parked-work")
                .when("muster_work_failures_total", 2)
                .fires("ParkedWork", "NewFailure");
        node.workflows().execution("order", "second").terminate("repaired");
        try {
            node.workflows().start(Order.class, "third", "hang");
            cluster.state("an activity hangs", "stuck-work").fires("StuckWork");
        } finally {
            answered.complete(true);
        }
        cluster.healthy("the activity has returned");

        startSingleton(node).close();
        cluster.state("no node has a singleton", "task-not-running").fires("TaskNotRunning");
        node.tasks().forget(TaskStatus.Kind.SINGLETON, "digest");
        AutoCloseable schedule = node.schedules().register("report", Schedule.every(Duration.ofDays(1)), run -> {});
        Await.until(
                "the schedule is known",
                LIMIT,
                () -> node.schedules().list().toString().contains("n1"));
        schedule.close();
        cluster.state("no node has a schedule", "stranded-work").fires("WorkAwaitsCode");
        node.tasks().forget(TaskStatus.Kind.SCHEDULE, "report");
        cluster.healthy("the tasks are removed");

        node.entities().of(Mailer.class).ref("ann").tell(mailer -> mailer.send("fail"));
        cluster.state("a call is a dead letter", "entity-dead-letters")
                .when("muster_work_failures_total", 3)
                .fires("EntityDeadLetters", "NewFailure");
        for (int i = 0; node.sharding().status().getFirst().bytes() < 900 << 10; i++) {
            node.workflows().start(Order.class, "large-" + i, "x".repeat(20_000));
        }
        cluster.state("the shard is nearly full", "entity-dead-letters", "budget-filling")
                .fires("EntityDeadLetters", "BudgetFilling", "ShardNearlyFull");
    }

    private static AutoCloseable startSingleton(Services node) {
        AtomicBoolean runs = new AtomicBoolean();
        AutoCloseable singleton = node.singletons().register("digest", task -> {
            runs.set(true);
            task.sleep(Duration.ofDays(1));
        });
        Await.until("the singleton runs", LIMIT, runs::get);
        return singleton;
    }

    private static void load(ScrapedCluster cluster) {
        cluster.services = List.of();
        cluster.properties.put("muster.limits.queue", "50");
        cluster.start("n1");
        cluster.write("n1");
        cluster.healthy("one voter without services");
        Group group = cluster.on("n1").node().group("default");
        Counter machine = cluster.machine("n1");

        AtomicBoolean busy = new AtomicBoolean(true);
        machine.onApply = SLOW;
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 40; i++) {
                callers.execute(() -> {
                    while (busy.get()) {
                        group.<Long>write(1, LIMIT);
                    }
                });
            }
            try {
                cluster.state("writes wait, and none is refused", "overload")
                        .when("muster_overload_refused_total", 0)
                        .fires("Overloaded");
            } finally {
                busy.set(false);
                machine.onApply = NOTHING;
            }
        }
        cluster.healthy("the load has ended");

        CompletableFuture<Boolean> released = new CompletableFuture<>();
        machine.onApply = released::join;
        try {
            assertThrows(MusterException.class, () -> group.<Long>write(1, Duration.ofMillis(500)));
            cluster.state("writes time out")
                    .rising("muster_outcome_unknown_total")
                    .fires("UnknownOutcomes");
            IntStream.range(0, 60).forEach(i -> {
                var _ = group.<Long>writeAsync(1, LIMIT);
            });
            cluster.state("calls are refused")
                    .rising("muster_overload_refused_total")
                    .fires("Overloaded");
        } finally {
            released.complete(true);
        }
    }

    private static void outbox(ScrapedCluster cluster) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        database.setURL(url);
        cluster.services = List.of(Service.WORKFLOWS, Service.ENTITIES, Service.OUTBOX);
        cluster.application = services -> {
            services.useDataSource(database);
            register(services, input -> {});
        };
        try (Connection connection = database.getConnection()) {
            cluster.start("n1");
            Services node = cluster.on("n1");
            cluster.state("an empty outbox")
                    .when(all -> all.containsKey(labelled("muster_outbox_refused_total", "n1")))
                    .fires();
            connection.setAutoCommit(false);
            ConnectionOutbox writer = node.outbox().on(connection);
            writer.signal(node.workflows().execution("order", "unknown"), "approval", "yes");
            writer.commit();
            cluster.state("a row is refused", "outbox-dead-letters")
                    .when("muster_outbox_refused_total", 1)
                    .fires("OutboxDeadLetters", "NewOutboxDeadLetter");
            cluster.state("the refusal is old", "outbox-dead-letters").fires("OutboxDeadLetters");
            database.setURL(url + "-missing;IFEXISTS=TRUE");
            cluster.start("n1");
            cluster.state("the node has restarted, and its database is down", "relay-stalled")
                    .fires("RelayStalled");
            database.setURL(url);
            cluster.state("the node has found the old refusal", "outbox-dead-letters")
                    .fires("OutboxDeadLetters");
        }
    }

    private static void operations(ScrapedCluster cluster) throws Exception {
        AtomicBoolean targetWorks = new AtomicBoolean();
        cluster.properties.put("muster.backup.cron", "0 0 29 2 *");
        cluster.properties.put(
                "muster.backup.directory", cluster.directory.resolve("backups").toString());
        cluster.start("n1");
        Services node = cluster.on("n1");
        node.addBackupTarget((file, backup) -> {
            if (!targetWorks.get()) {
                throw new IOException("the bucket is gone");
            }
        });
        startSingleton(node);
        Await.until(
                "the backup is scheduled",
                LIMIT,
                () -> node.schedules().list().toString().contains("n1"));
        cluster.healthy("before the first backup");
        node.schedules().trigger("muster-backup");
        cluster.state("a backup has failed", "backup-failing").fires("BackupFailing");
        targetWorks.set(true);
        node.schedules().trigger("muster-backup");
        cluster.healthy("a backup has succeeded");

        cluster.machine("n1").onSave = FAIL;
        cluster.write("n1");
        assertThrows(MusterException.class, () -> node.node().administration().snapshot("default", LIMIT));
        cluster.state("a snapshot has failed", "snapshot-failing").fires("SnapshotsFailing");
        cluster.machine("n1").onSave = NOTHING;
        node.node().administration().snapshot("default", LIMIT);
        cluster.healthy("a snapshot has succeeded");

        Path backup = node.node().administration().backup(cluster.directory.resolve("copy"), 1, LIMIT);
        cluster.stop("n1");
        Files.move(cluster.directory.resolve("n1"), cluster.directory.resolve("original"));
        try (InputStream in = Files.newInputStream(backup)) {
            DataDirectory.at(cluster.directory.resolve("n1")).restore(in);
        }
        cluster.start("n1");
        cluster.on("n1").singletons().register("digest", task -> task.sleep(Duration.ofDays(1)));
        // The singleton is deployed and needs no repair, although it does not run.
        cluster.state("a restored copy is paused", "work-paused")
                .when("muster_tasks_not_running{kind=\"singleton\"", 1)
                .fires("WorkPaused");

        cluster.stop("n1");
        Files.move(cluster.directory.resolve("n1"), cluster.directory.resolve("restored"));
        cluster.properties.put("muster.tls.mode", "optional");
        cluster.start("n1");
        cluster.state("the port takes plain connections", "node-warning").fires("NodeWarning");
        cluster.properties.remove("muster.tls.mode");
        Path certificate = useCertificateForTwoDays(cluster);
        cluster.start("n1");
        cluster.state("the certificate expires", "credentials-expiring")
                .fires("CertificateExpiring", "CredentialsExpiring");
        Files.writeString(certificate, "damaged");
        cluster.state("the new certificate is unusable", "credentials-expiring")
                .when("muster_tls_reload_failing", 1)
                .fires("CertificateExpiring", "CredentialsExpiring", "CredentialsUnusable");
    }

    private static Path useCertificateForTwoDays(ScrapedCluster cluster) throws Exception {
        Path store = cluster.directory.resolve("n1.p12");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair -alias n1 -keyalg EC -dname CN=n1 -ext san=dns:n1".split(" ", -1)));
        command.addAll(List.of("-startdate", "-30d", "-validity", "32"));
        command.addAll(List.of("-storepass", "password", "-keystore", store.toString()));
        assertTrue(new ProcessBuilder(command).start().waitFor(LIMIT));
        char[] password = "password".toCharArray();
        KeyStore keys = KeyStore.getInstance(store.toFile(), password);
        cluster.properties.remove("muster.auth.secret");
        usePem(cluster, "key", "PRIVATE KEY", keys.getKey("n1", password).getEncoded());
        usePem(cluster, "ca", "CERTIFICATE", keys.getCertificate("n1").getEncoded());
        return usePem(
                cluster, "certificate", "CERTIFICATE", keys.getCertificate("n1").getEncoded());
    }

    private static Path usePem(ScrapedCluster cluster, String key, String label, byte[] der) throws IOException {
        Path file = cluster.directory.resolve(key + ".pem");
        cluster.properties.put("muster.tls." + key, file.toString());
        return Files.writeString(
                file,
                "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                        .formatted(label, Base64.getMimeEncoder().encodeToString(der)));
    }

    /** These states need days, a faulty machine or several deployments, so each changes one value of a real scrape. */
    private static void editedScrapes(ScrapedCluster cluster) {
        cluster.start("n1");
        cluster.write("n1");
        cluster.healthy("one voter");
        cluster.edited("muster_disk_free_bytes", 1 << 20, "DiskLow");
        cluster.edited("muster_disk_free_bytes", -1);
        cluster.edited("muster_release_switch_pending{group=\"default\"}", 1, "SwitchPending");
        cluster.edited("muster_release_in_force{group=\"default\"}", 0, "ReleaseNotInForce");
        cluster.edited("muster_values_discarded{group=\"default\"}", 1, "ValuesDiscarded");
        cluster.edited("muster_activities_abandoned", 1, "ActivitiesAbandoned");
        cluster.edited("muster_apply_stops_total", 1, "WriteFailed");
        cluster.edited("muster_work_awaiting_code", 1, "WorkAwaitsCode");
        cluster.edited("muster_problems{kind=\"wrong-clock\"}", 1, "WrongClock");
        cluster.edited("muster_problems{kind=\"failure-dropped\"}", 1, "FailureDropped");
        cluster.edited("muster_problems{kind=\"compensation-skipped\"}", 1, "CompensationSkipped");
        // A field of a build that is gone, and work for a service that is off, appear in no other metric.
        cluster.edited("muster_problems{kind=\"stranded-work\"}", 1, "WorkAwaitsCode");
        cluster.edited("muster_problems{kind=\"relay-stalled\"}", 1, "RelayStalled");
        cluster.added("muster_forked_write{group=\"default\",write=\"add\"}", 1, "WriteForked");
        cluster.added("muster_replayed_write{group=\"default\",write=\"add\"}", 1, "WriteReplayed");
        cluster.slowFsyncs("SlowFsync");
    }
}
