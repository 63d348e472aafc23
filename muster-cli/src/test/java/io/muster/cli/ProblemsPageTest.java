package io.muster.cli;

import static io.muster.cli.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.service.Services;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.outbox.ConnectionOutbox;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of problem appears on the overview in Chromium and in the CLI's status, and goes when it is repaired. */
@Tag("deep")
@Tag("external")
class ProblemsPageTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private final Set<ProblemKind> repaired = EnumSet.noneOf(ProblemKind.class);
    private final Map<String, Builds.Saving> machines = new TreeMap<>();
    private final Map<String, Shop> shops = new TreeMap<>();
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final Set<String> withoutDatabase = ConcurrentHashMap.newKeySet();
    private volatile boolean targetWorks;
    private Browser browser;
    private TestCluster cluster;

    public record Rare() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return wf.receive("go", String.class);
        }
    }

    @Test
    void eachKindAppearsAndGoes() throws Exception {
        Files.writeString(directory.resolve("tokens"), "");
        try (Browser opened = new Browser(directory);
                TestCluster started = new TestCluster(directory, "n1", "n2", "n3")) {
            browser = opened;
            cluster = started;
            deploy("n1");
            deploy("n2");
            deploy("n3", "muster.tls.mode", "optional");
            cluster.awaitReady();
            browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui/"));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.run("window.confirm = () => true");
            appears(ProblemKind.NODE_WARNING, "MUSTER-0720");
            deploy("n3");
            cluster.awaitReady();
            goes(ProblemKind.NODE_WARNING);
            browser.awaitText("#problems", "Nothing needs attention");
            browser.screenshot("problems-none");

            overload();
            hangingPartner();
            breakWork();
            repairWork();
            storageAndCredentials();
            members();
            waitingSwitch();
            browser.awaitText("#problems", "Nothing needs attention");
            // These take a long time, a rollback, a restore or a wrong clock, which this cluster cannot offer.
            assertEquals(
                    EnumSet.complementOf(EnumSet.of(
                            ProblemKind.FAILURE_DROPPED,
                            ProblemKind.COMPENSATION_SKIPPED,
                            ProblemKind.WRONG_CLOCK,
                            ProblemKind.WORK_PAUSED,
                            ProblemKind.LASTING_STANDBY)),
                    repaired);
            for (Object line : (List<?>) browser.post("/se/log", Map.of("type", "browser"))) {
                assertEquals("network", ((Map<?, ?>) line).get("source"), line::toString);
            }
        }
    }

    private void deploy(String id, String... settings) {
        deploy(id, new Builds.Saving(), settings);
    }

    private void deploy(String id, Builds.Saving machine, String... settings) {
        machines.put(id, machine);
        cluster.deploy(
                id,
                machine,
                Stream.concat(
                                Stream.of(
                                        TestNode.OUTBOX,
                                        "true",
                                        "muster.problems.stuck-after",
                                        "10s",
                                        "muster.divergence",
                                        "report",
                                        "muster.disk.low-watermark",
                                        "0%",
                                        "muster.shard.max-bytes",
                                        "1MiB",
                                        "muster.management.tokens-file",
                                        directory.resolve("tokens").toString(),
                                        "muster.backup.cron",
                                        "0 0 29 2 *",
                                        "muster.backup.directory",
                                        directory.resolve("backups").toString()),
                                Stream.of(settings))
                        .toArray(String[]::new));
        Services services = cluster.on(id).services;
        shops.put(id, new Shop(services));
        services.useDataSource((DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    if (withoutDatabase.contains(id)) {
                        throw new SQLException("the database is down", "08001");
                    }
                    return DriverManager.getConnection(url);
                }));
        services.addBackupTarget((file, backup) -> {
            if (!targetWorks) {
                throw new IOException("the bucket is gone");
            }
        });
    }

    private static String row(ProblemKind kind) {
        return "#problem-list tr:has(a[href='#/remedy/" + kind.label() + "'])";
    }

    private void appears(ProblemKind kind, String text) {
        browser.click("nav a", "Overview");
        browser.awaitText(row(kind), text);
        Map<String, String> monitor = Map.of("MUSTER_URL", cluster.url("n1"), "MUSTER_TOKEN", TestNode.MONITOR);
        until(
                "the status has " + kind,
                () -> TestCluster.run(monitor, "status").out().contains("[problems.md#" + kind.label() + "]"));
    }

    private void goes(ProblemKind kind) {
        browser.click("nav a", "Overview");
        browser.awaitText("#problems", "Problems");
        until(
                kind + " goes",
                () -> browser.run("return document.querySelectorAll(arguments[0]).length", row(kind))
                        .equals(0L));
        repaired.add(kind);
    }

    private void overload() {
        machines.values().forEach(machine -> machine.busy = true);
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 40; i++) {
                callers.execute(() -> {
                    while (machines.get("n1").busy) {
                        cluster.on("n1").add("tea", 1);
                    }
                });
            }
            try {
                appears(ProblemKind.OVERLOAD, "group default gets more writes");
            } finally {
                machines.values().forEach(machine -> machine.busy = false);
            }
        }
        goes(ProblemKind.OVERLOAD);
    }

    private void hangingPartner() throws IOException {
        Workflows workflows = cluster.on("n1").services.workflows();
        TestNode.HANGING.add("coffee");
        try {
            IntStream.range(0, 12).forEach(i -> workflows.start(TestNode.Order.class, "h-" + i, "coffee"));
            appears(ProblemKind.STUCK_WORK, "order12activity 'Stock.reserve' neither returns");
            browser.awaitText("#work-running-now", "12");
            browser.screenshot("problems-stuck");
            show(ProblemKind.STUCK_WORK);
            browser.awaitText("#executions", "h-11");
        } finally {
            TestNode.HANGING.clear();
        }
        goes(ProblemKind.STUCK_WORK);
        IntStream.range(0, 12)
                .forEach(i -> workflows.execution("order", "h-" + i).signal("approval", "yes"));
        browser.click("nav a", "Entities");
        browser.awaitText("#entity-list", "No entity has a saved state");
    }

    private void breakWork() throws Exception {
        TestNode node = cluster.on("n1");
        Workflows workflows = node.services.workflows();
        shops.values().forEach(shop -> shop.partnerWorks = false);
        for (int i = 0; i < 5; i++) {
            shops.get("n1").order("o-" + i, i, "tea");
        }
        TestNode.BUGGY.add("p-1");
        workflows.start(TestNode.Order.class, "p-1", "tea");
        TestNode.MAIL_WORKS.set(false);
        List.of("ann", "bob").forEach(id -> node.mailers.ref(id).tell(mailer -> mailer.send("hello")));
        for (String key : List.of("late-a", "late-b")) {
            signalThroughOutbox(node.services, key);
        }

        AutoCloseable feed = node.services.singletons().register("digest", task -> task.sleep(TestCluster.TIMEOUT));
        until("it runs", () -> node.services.singletons().list().toString().contains("digest"));
        feed.close();

        appears(
                ProblemKind.FAILED_WORK,
                "checkout5activity 'Payments.charge' failed: java.lang.IllegalStateException, caused"
                        + " by java.net.ConnectException");
        appears(ProblemKind.PARKED_WORK, "the code threw java.lang.IllegalStateException");
        appears(ProblemKind.ENTITY_DEAD_LETTERS, "<b>no mail server</b>");
        appears(ProblemKind.OUTBOX_DEAD_LETTERS, "signal2MUSTER-");
        appears(ProblemKind.TASK_NOT_RUNNING, "singleton digest");
        browser.screenshot("problems-work");
        browser.click(row(ProblemKind.FAILED_WORK) + " a", "Remedy");
        browser.awaitText("#remedy-text", "A failed step keeps its idempotency key");
        browser.screenshot("problems-remedy");
    }

    private void signalThroughOutbox(Services services, String key) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            ConnectionOutbox writer = services.outbox().on(connection);
            writer.signal(services.workflows().execution("order", key), "approval", "yes");
            writer.commit();
        }
    }

    private void show(ProblemKind kind) {
        browser.click("nav a", "Overview");
        browser.click(row(kind) + " button", "Show");
    }

    private void applyToPage(String bar, int rows, String action, String screenshot) throws IOException {
        browser.click(bar + " label", "Select all");
        browser.awaitText(bar, rows + " selected");
        browser.screenshot(screenshot);
        browser.click(bar + " button", action + " selected");
        browser.awaitText("#notice", action + ": " + rows + " of " + rows + " done");
        browser.awaitText(
                ".view p", bar.contains("execution") ? "No execution matches" : "no dead letters with this cause");
    }

    private void repairWork() throws IOException {
        Services services = cluster.on("n1").services;
        shops.values().forEach(shop -> shop.partnerWorks = true);
        show(ProblemKind.FAILED_WORK);
        browser.awaitText("#executions", "o-4");
        // With the cause alone, the parked execution must stay out of the list.
        browser.type("#workflow-type", "");
        browser.type("#workflow-state", "");
        browser.awaitText("#workflow-cause", "the code threw");
        browser.click("#executions tr:has(a[href$='o-2']) input", "");
        browser.awaitText("#execution-selection", "1 selected");
        browser.click("#execution-selection button", "Retry selected");
        shops.get("n1").await("o-2", WorkflowState.COMPLETED);
        assertEquals(
                List.of("o-2"),
                shops.values().stream().flatMap(shop -> shop.charges.stream()).toList());
        until(
                "four remain",
                () -> browser.run("return document.querySelectorAll('#executions tbody tr').length")
                        .equals(4L));
        applyToPage("#execution-selection", 4, "Retry", "problems-selection");
        goes(ProblemKind.FAILED_WORK);

        TestNode.BUGGY.remove("p-1");
        show(ProblemKind.PARKED_WORK);
        browser.click("#executions button", "Resume");
        goes(ProblemKind.PARKED_WORK);

        TestNode.MAIL_WORKS.set(true);
        show(ProblemKind.ENTITY_DEAD_LETTERS);
        applyToPage("#letter-selection", 2, "Requeue", "problems-letters");
        goes(ProblemKind.ENTITY_DEAD_LETTERS);

        List.of("late-a", "late-b").forEach(key -> services.workflows().start(TestNode.Order.class, key, "tea"));
        show(ProblemKind.OUTBOX_DEAD_LETTERS);
        applyToPage("#outbox-selection", 2, "Retry", "problems-outbox");
        goes(ProblemKind.OUTBOX_DEAD_LETTERS);

        services.tasks().forget(TaskStatus.Kind.SINGLETON, "digest");
        goes(ProblemKind.TASK_NOT_RUNNING);
    }

    private void storageAndCredentials() throws IOException {
        withoutDatabase.add("n2");
        cluster.muster("schedules", "trigger", "muster-backup");
        appears(ProblemKind.BACKUP_FAILING, "MUSTER-0755");

        MusterNode second = cluster.on("n2").node();
        machines.get("n2").unsavable = true;
        cluster.on("n2").add("tea", 1);
        assertThrows(MusterException.class, () -> second.administration().snapshot("default", TestCluster.TIMEOUT));
        appears(ProblemKind.SNAPSHOT_FAILING, "n2 · default");

        Files.writeString(
                directory.resolve("tokens"),
                "operator " + "d".repeat(32) + " name=deploy expires="
                        + Instant.now().plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.HOURS));
        appears(ProblemKind.CREDENTIALS_EXPIRING, "token deploy");

        machines.get("n3").total += 100;
        cluster.on("n1").add("tea", 1);
        appears(ProblemKind.FORK, "MUSTER-0608");
        browser.awaitText("[data-member=n3]", "may differ");
        appears(ProblemKind.RELAY_STALLED, "the relay of the outbox");
        browser.screenshot("problems-storage");

        withoutDatabase.clear();
        goes(ProblemKind.RELAY_STALLED);
        machines.get("n2").unsavable = false;
        second.administration().snapshot("default", TestCluster.TIMEOUT);
        goes(ProblemKind.SNAPSHOT_FAILING);
        cluster.muster("adopt", "--from", "n1");
        goes(ProblemKind.FORK);
        targetWorks = true;
        cluster.muster("schedules", "trigger", "muster-backup");
        goes(ProblemKind.BACKUP_FAILING);
        Files.writeString(directory.resolve("tokens"), "");
        goes(ProblemKind.CREDENTIALS_EXPIRING);
    }

    private void registerRare(String id) {
        cluster.on(id).services.workflowRegistry().register(Rare.class, WorkflowOptions.named("rare"), Rare::new);
    }

    private void members() throws IOException {
        registerRare("n3");
        cluster.on("n3").services.workflows().start(Rare.class, "r-1", "");
        cluster.stop("n3");
        appears(ProblemKind.NODE_ABSENT, "n3");
        cluster.on("n1").services.workflows().execution("rare", "r-1").signal("go", "now");
        appears(ProblemKind.STRANDED_WORK, "'rare'");
        cluster.stop("n2");
        appears(ProblemKind.NO_QUORUM, "no majority");
        browser.awaitText("[data-member=n1]", "not ready");
        browser.click("#theme", "Theme");
        browser.screenshot("problems-no-quorum");
        browser.click("#theme", "Theme");

        deploy("n2");
        goes(ProblemKind.NO_QUORUM);
        deploy("n3");
        goes(ProblemKind.NODE_ABSENT);
        IDS.forEach(this::registerRare);
        until(
                "it ends",
                () -> cluster.on("n1")
                        .services
                        .workflows()
                        .execution("rare", "r-1")
                        .describe()
                        .state()
                        .closed());
        goes(ProblemKind.STRANDED_WORK);
        cluster.awaitReady();
        budget();
    }

    private void budget() throws IOException {
        Services services = cluster.on("n1").services;
        List<String> keys = new ArrayList<>();
        while (services.sharding().status().stream().allMatch(shard -> shard.bytes() < 900 << 10)) {
            keys.add("big-" + keys.size());
            services.workflows().start(Rare.class, keys.getLast(), "x".repeat(20_000));
        }
        appears(ProblemKind.BUDGET_FILLING, "MUSTER-0869");
        browser.screenshot("problems-budget");
        for (String key : keys) {
            services.workflows().execution("rare", key).terminate("too large");
            services.workflows().execution("rare", key).delete();
        }
        goes(ProblemKind.BUDGET_FILLING);
    }

    private void waitingSwitch() throws IOException {
        deploy("n3", new Builds.Slow(), "muster.write.timeout", "3s");
        cluster.awaitReady();
        deploy("n2", new Builds.Slow(), "muster.write.timeout", "3s");
        appears(ProblemKind.SWITCH_WAITING, "muster release switch");
        appears(ProblemKind.NODE_UNREADY, "MUSTER-0612");
        browser.awaitText("[data-member=n2]", "not ready");
        assertTrue(cluster.muster(0, "members").err().contains("Node unready (n2)"));
        browser.screenshot("problems-switch");
        browser.resize(420, 800);
        browser.screenshot("problems-narrow");
        browser.click("#releases button", "Switch now");
        goes(ProblemKind.SWITCH_WAITING);
        goes(ProblemKind.NODE_UNREADY);
        browser.awaitText("[data-member=n2]", "in sync");
    }
}
