package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static io.muster.cdi.compatibility.ReleasedCode.HOUR;

import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.compatibility.ReleasedCode.Account;
import io.muster.cdi.compatibility.ReleasedCode.Job;
import io.muster.cdi.compatibility.ReleasedCode.Note;
import io.muster.service.Services;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.entity.Entities;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.Subscription;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes the archives that {@link OldServicesTest} opens. Run it with the classes of a release, and with the new
 * directory under {@code directories/} as its argument.
 *
 * <p>Each cluster runs in a JVM of its own, which halts with the work still open, as in a crash.
 */
public final class ServicesRecorder {
    /** The time of day at which every recording starts. */
    static final Instant START = Instant.parse("2026-01-01T00:10:00Z");

    /** The file in each archive with the values that differ between recordings, such as tokens and run ids. */
    static final String FACTS = "facts.properties";

    static final String BACKUP = "services.backup";

    /** The file with the key of an encrypted backup, in the archive of that backup. */
    static final String KEYS = "backup.keys";

    static final Retention RETENTION = new Retention(Duration.ofDays(2), 1 << 20, Retention.Policy.TRIM);

    /** The state in which the recording leaves each workflow. The key is also the input. */
    static final Map<String, WorkflowState> JOBS = Map.ofEntries(
            Map.entry("activity", WorkflowState.RUNNING),
            Map.entry("retrying", WorkflowState.WAITING),
            Map.entry("sleeping", WorkflowState.WAITING),
            Map.entry("expiring", WorkflowState.WAITING),
            Map.entry("parent", WorkflowState.WAITING),
            Map.entry("continuing", WorkflowState.WAITING),
            Map.entry("undoable", WorkflowState.WAITING),
            Map.entry("parked", WorkflowState.PARKED),
            Map.entry("completed", WorkflowState.COMPLETED),
            Map.entry("failed", WorkflowState.FAILED),
            Map.entry("cancelled", WorkflowState.CANCELLED),
            Map.entry("terminated", WorkflowState.TERMINATED));

    private final ReleasedCode code = new ReleasedCode(true);
    private final ReleasedLevel3 level3 = new ReleasedLevel3(true);
    private final ReleasedLevel4 level4 = new ReleasedLevel4(true);
    private final Properties facts = new Properties();
    private final ReleasedCluster cluster;
    private final Services node;

    private ServicesRecorder(Path root, Map<String, String> properties) {
        cluster = new ReleasedCluster(root, ReleasedCluster.NODES, properties);
        node = cluster.first();
    }

    /** Writes the archives into the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 2) {
            recordAndHalt(Path.of(arguments[0]), arguments[1]);
        }
        Path work = Files.createTempDirectory("muster-recording");
        for (String form : List.of("log", "snapshots", "compressed")) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            ServicesRecorder.class.getName(),
                            work.toString(),
                            form)
                    .inheritIO()
                    .start();
            if (!process.waitFor(5, TimeUnit.MINUTES) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IllegalStateException("the recording '" + form + "' failed: see its output above");
            }
        }
        for (String form : List.of("log", "snapshots", "backup", "compressed", "encrypted-backup")) {
            Archives.pack(work.resolve(form), Path.of(arguments[0], form + ".zip"));
        }
        ReleasedClub.record(work.resolve("club"), Path.of(arguments[0]));
        ReleasedLevel8.record(work.resolve("level8"), Path.of(arguments[0]));
        ReleasedLevel9.record(work.resolve("level9"), Path.of(arguments[0]));
        ReleasedFormat7.record(work.resolve("format7"), Path.of(arguments[0]));
    }

    private static void recordAndHalt(Path work, String form) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            System.getLogger("io.muster").log(System.Logger.Level.ERROR, "the recording failed", failure);
            Runtime.getRuntime().halt(1);
        });
        Path root = work.resolve(form);
        boolean snapshots = !form.equals("log");
        boolean compressed = form.equals("compressed");
        Path backup = Files.createDirectories(work.resolve(compressed ? "encrypted-backup" : "backup"));
        ReleasedLevel5.record(root, START, snapshots);
        String pages = ReleasedFullShard.record(root, START, snapshots);
        ShiftedClock.set(START);
        recordStream(root, snapshots);
        new ReleasedLevel6(root, true).record(snapshots);
        ServicesRecorder recorder = new ServicesRecorder(root, compressed ? compression(backup) : Map.of());
        recorder.facts.put("pages", pages);
        recorder.record();
        if (snapshots) {
            recorder.backUp(backup);
            recorder.cluster.nodes().forEach(each -> snapshot(each.node()));
        }
        recorder.saveFacts(root);
        Runtime.getRuntime().halt(0);
    }

    /** Returns the properties that compress snapshots and backups, and encrypt backups with a key in a directory. */
    private static Map<String, String> compression(Path directory) throws IOException {
        Path keys = Files.writeString(directory.resolve(KEYS), "0123456789abcdef".repeat(4) + "\n");
        return Map.of(
                "muster.snapshot.compression", "3",
                "muster.backup.compression", "3",
                "muster.backup.key-file", keys.toString());
    }

    private static void recordStream(Path root, boolean snapshots) {
        try (Container container = ReleasedStream.start(root)) {
            DurableTopic<?> sales = container.get(ReleasedStream.Reader.class).sales;
            sales.retain(new Retention(Duration.ofDays(1), 1024, Retention.Policy.REFUSE));
            for (int i = 0; i < ReleasedStream.EVENTS; i++) {
                container.get(ReleasedStream.Till.class).sell(null);
                await("the topic has an event", () -> sales.status().nextOffset() > 0);
            }
            if (snapshots) {
                for (String group : List.of(MusterNode.DEFAULT_GROUP, "muster-topics")) {
                    container.get(Cluster.class).administration().snapshot(group, TIMEOUT);
                }
            }
        }
    }

    private void record() throws Exception {
        cluster.nodes().forEach(code::register);
        cluster.nodes().forEach(level3::register);
        cluster.nodes().forEach(level4::register);
        cluster.awaitLeaders();
        await("placement is settled", () -> node.sharding().placement().settled());
        // A leader that moves interrupts the blocked calls.
        await(
                "each node leads one shard",
                () -> node.sharding().placement().shards().stream()
                                .flatMap(shard -> shard.leader().stream())
                                .distinct()
                                .count()
                        == ReleasedCluster.NODES);
        ReleasedLevel4.awaitLevel(cluster);
        recordCollections(node.collections());
        recordTopic(node.topics().durable("notes", Note.class));
        recordLocks();
        recordSchedules();
        recordEntities(ReleasedCode.accounts(node));
        recordWorkflows(node.workflows());
        level3.record(cluster);
        level4.record(node, facts);
        facts.put("level", "9");
        await("three calls block", () -> code.keys.size() == 3);
        facts.putAll(code.keys);
        facts.put("placement", cluster.placement());
    }

    private static void recordCollections(ReplicatedCollections all) {
        var map = all.map("map", String.class, Note.class);
        map.put("kept", new Note("kept", 1));
        map.put("brief", new Note("brief", 2), HOUR);
        all.set("set", Integer.class).addAll(List.of(3, 5));
        all.set("set", Integer.class).add(7, HOUR);
        all.list("list", String.class).addAll(List.of("c", "b"));
        all.list("list", String.class).addFirst("a");
        all.list("list", String.class).swap(1, 2);
        var queue = all.priorityQueue("queue", String.class, Integer.class);
        queue.put("late", 1, 9);
        queue.put("z-first", 2, 4);
        queue.put("a-second", 3, 4);
        all.ref("ref", Note.class).set(new Note("ref", 3));
        all.once("once", String.class).set("first");
        all.counter("counter").add(40, "forty");
        all.counter("counter").increment();
    }

    @SuppressWarnings("try") // the consumer runs while its subscription is open
    private void recordTopic(DurableTopic<Note> topic) {
        topic.retain(RETENTION);
        topic.publishAll(List.of(new Note("read", 0), new Note("read", 1)));
        try (Subscription reader = topic.consume("reader", message -> {})) {
            await(
                    "the checkpoint moves",
                    () -> topic.status().consumers().stream().anyMatch(checkpoint -> checkpoint.offset() == 2));
        }
        await("the consumer has stopped", () -> node.locks().list("", 1).isEmpty());
        topic.publishAll(List.of(new Note("unread", 2), new Note("unread", 3)));
    }

    private void recordLocks() throws Exception {
        facts.put(
                "token",
                Long.toString(node.locks().lock("door").acquire(TIMEOUT).token()));
        var _ = Executors.newVirtualThreadPerTaskExecutor()
                .submit(() -> node.locks().lock("door").acquire(HOUR));
        await("a request waits", () -> node.locks().status("door").orElseThrow().waiters() == 1);
        node.locks().semaphore("pool", 3).acquire(TIMEOUT);
        node.locks().semaphore("pool", 3).acquire(TIMEOUT);
    }

    private void recordSchedules() {
        code.registerSchedules(node);
        await(
                "the schedules are stored",
                () -> node.schedules().list().stream()
                        .allMatch(status ->
                                status.holder().isPresent() && status.next().isPresent()));
        node.schedules().pause("paused");
        node.schedules().trigger("hourly");
        node.schedules().trigger("interrupted");
        await("a run is recorded", () -> !node.schedules().records("hourly").isEmpty());
    }

    private void recordEntities(Entities<Account> accounts) throws InterruptedException {
        accounts.ref("ann").key("once").client().book("keyed");
        accounts.get("ann").book("second");
        accounts.ref("ann").after(HOUR).tell(account -> account.book("delayed"));
        accounts.ref("bob").tell(account -> account.book("poison"));
        accounts.get("bob").book("after");
        for (String to : List.of("dan", "eve", "fay")) {
            accounts.get("cy").forward(to, "early");
            await("a tell arrives", () -> !accounts.get(to).entries().isEmpty());
        }
        accounts.ref("cy").tell(account -> account.book("slow"));
        accounts.ref("cy").tell(account -> account.book("queued"));
        for (String to : List.of("dan", "eve", "fay")) {
            accounts.ref("cy").tell(account -> account.forward(to, "late"));
        }
    }

    private void recordWorkflows(Workflows workflows) {
        JOBS.keySet()
                .forEach(key -> facts.put(
                        "run." + key, workflows.start(Job.class, key, key).runId()));
        for (String key : List.of("parent", "continuing")) {
            workflows.execution("job", key).signal("note", new Note("unread", 1), "first note");
            workflows.execution("job", key).signal("note", new Note("unread", 2));
        }
        for (String key : List.of("cancelled", "terminated")) {
            WorkflowExecution job = workflows.execution("job", key);
            await(key + " waits", () -> job.describe().state() == WorkflowState.WAITING);
        }
        workflows.execution("job", "cancelled").cancel();
        workflows.execution("job", "terminated").terminate("by the operator");
        WorkflowExecution continuing = workflows.execution("job", "continuing");
        continuing.signal("go", "on");
        await("the next run waits", () -> continuing.describe().status().equals("in continued"));
        WorkflowExecution parent = workflows.execution("job", "parent");
        await(
                "the parent waits for its signal",
                () -> parent.describe().waitingFor().contains("go"));
        JOBS.forEach((key, state) -> await(
                key + " is " + state,
                () -> workflows.execution("job", key).describe().state() == state));
        WorkflowQuery running = WorkflowQuery.ALL.withState(WorkflowState.RUNNING);
        await("the children wait", () -> workflows.list(running).executions().size() == 1);
    }

    private void backUp(Path root) throws IOException {
        try (OutputStream out = Files.newOutputStream(root.resolve(BACKUP))) {
            node.backup(out, TIMEOUT);
        }
        saveFacts(root);
    }

    static void snapshot(MusterNode node) {
        for (String group : node.groups()) {
            if (!node.status(group).role().equals("REMOTE")) {
                node.administration().snapshot(group, TIMEOUT);
            }
        }
    }

    static void awaitCompaction(MusterNode node) {
        await(
                "the logs begin after their snapshots",
                () -> node.groups().stream()
                        .allMatch(group ->
                                firstIndex(node, group) > node.status(group).snapshotIndex()));
    }

    static long firstIndex(MusterNode node, String group) {
        return node.administration().log(group, 0, 1, TIMEOUT).firstIndex();
    }

    private void saveFacts(Path root) throws IOException {
        try (OutputStream out = Files.newOutputStream(root.resolve(FACTS))) {
            facts.store(out, null);
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, TIMEOUT, condition);
    }
}
