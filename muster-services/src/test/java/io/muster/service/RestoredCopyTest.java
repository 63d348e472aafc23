package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Backup;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.StartOptions;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored cluster repeats none of the original's work, and deletes none of its backups. */
@Tag("slow")
class RestoredCopyTest {
    private static final String NAME = "muster.cluster.name";
    private static final String RESUME = "muster.restore.resume";
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Set<String> ALL = Set.of("job", "consumer", "schedule", "entity");

    @TempDir
    Path directory;

    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, String> keys = new TreeMap<>(Map.of(
            NAME,
            "production",
            "muster.shards",
            "1",
            "muster.election-timeout",
            "1s",
            "muster.heartbeat-interval",
            "250ms"));
    private final Set<String> ran = new TreeSet<>();
    private SimNodes sim;
    private boolean restored;

    interface Reminder {
        @Rpc(persisted = true)
        void remind(String what);
    }

    final class Mailer {
        void send(String what) {
            ran.add(what);
        }
    }

    @BeforeEach
    void startProduction() {
        start(1);
    }

    private void start(long seed) {
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        sim = SimNodes.builder(seed)
                .nodes(3)
                .properties(id -> keys)
                .groups(id -> {
                    services.put(
                            id, Services.prepare(config, List.of(Service.WORKFLOWS, Service.ENTITIES, Service.TOPICS)));
                    return services.get(id).handlers();
                })
                .onStart(this::deploy)
                .beforeStop(node -> services.get(node.id()).close())
                .start();
        sim.runFor(Duration.ofSeconds(5));
        Services n1 = services.get("n1");
        n1.jobs().of(Mailer::send).enqueue(null, "job", StartOptions.DEFAULT.withDelay(Duration.ofSeconds(10)));
        n1.entities()
                .of(Reminder.class)
                .ref("old")
                .after(Duration.ofSeconds(10))
                .tell(entity -> entity.remind("entity"));
        n1.topics().durable("orders", String.class).publish("consumer");
    }

    private void deploy(MusterNode node) {
        Services on = services.get(node.id());
        on.attach(node);
        on.jobs().register(new Mailer(), "send", JobOptions.DEFAULT);
        on.entities()
                .register(EntityType.<Reminder>builder("reminder", Reminder.class, self -> ran::add)
                        .build());
        if (restored) {
            on.schedules().register("tick", Schedule.every(Duration.ofSeconds(1)), run -> ran.add("schedule"));
            on.topics().durable("orders", String.class).consume("mail", message -> ran.add(message.value()));
        }
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private Path backup(int keep) {
        return sim.node("n1").administration().backup(directory, keep, WAIT);
    }

    private Path restoreAs(String name) {
        Path file = backup(9);
        sim.ids().forEach(sim::crash);
        keys.put(NAME, name);
        restored = true;
        sim.restore(file);
        sim.ids().forEach(sim::restart);
        sim.runFor(WAIT);
        return file;
    }

    private boolean saysPaused(String id) {
        return String.valueOf(sim.node(id).glance("muster-topics").warning()).contains("MUSTER-0758");
    }

    private void assertPaused() {
        sim.runFor(WAIT);
        assertEquals(Set.of(), ran);
        sim.ids().stream()
                .filter(sim::isRunning)
                .forEach(id -> assertTrue(
                        saysPaused(id) && sim.node(id).glance("muster-topics").ready(), id));
    }

    @Test
    void aCopyStaysPausedUntilOneCommandResumesAllMembersForGood() {
        restoreAs("staging");
        assertPaused();
        sim.ids().forEach(sim::crash);
        sim.wipe("n1");
        sim.ids().forEach(sim::restart);
        assertPaused();

        sim.crash("n3");
        assertEquals(List.of("n3"), new CopyResumption(sim.node("n2")).resumeAll(Duration.ofSeconds(2)));
        sim.runFor(WAIT.multipliedBy(2));
        assertEquals(ALL, ran);
        sim.ids().forEach(sim::crash);
        sim.ids().forEach(sim::restart);
        sim.runFor(WAIT);
        sim.ids().forEach(id -> assertFalse(saysPaused(id), id));
    }

    @Test
    void thePauseOutlastsAForcedRecovery() {
        restoreAs("staging");
        sim.ids().forEach(sim::crash);
        sim.forceNewCluster("n2");
        sim.restart("n2");
        assertPaused();
    }

    @Test
    void aCopyAnswersNewEntityCallsAndPrunesOnlyItsOwnBackups() {
        Path ofProduction = restoreAs("staging");
        services.get("n2").entities().of(Reminder.class).ref("new").client().remind("call");
        Path first = backup(1);
        backup(1);

        assertEquals(Set.of("call"), ran);
        assertTrue(Files.exists(ofProduction));
        assertFalse(Files.exists(first));
    }

    @Test
    void aRestoreUnderTheSameNameIsPausedAndListed() {
        keys.put(RESUME, "production");
        restoreAs("production");
        assertPaused();
        assertTrue(services.get("n2").unwrap(ProblemMonitor.class).view().problems().stream()
                .anyMatch(problem -> problem.kind().equals("work-paused")));
    }

    @Test
    void aClusterWithTheSameNamePrunesOnlyItsOwnBackups() throws IOException {
        Path ofProduction = restoreAs("production");
        Path first = backup(1);
        Path second = sim.node("n2").administration().backup(directory, 1, WAIT);

        assertTrue(Files.exists(ofProduction));
        assertFalse(Files.exists(first));
        try (InputStream in = Files.newInputStream(second)) {
            assertEquals("n2", Backup.verify(in).nodeId());
        }
    }

    @Test
    void aClusterThatStartsEmptyKeepsTheBackupsOfItsData() {
        Path good = backup(1);
        sim.close();
        start(2);
        Path first = backup(1);
        backup(1);

        assertTrue(Files.exists(good));
        assertFalse(Files.exists(first));
    }

    @Test
    void aForcedRecoveryKeepsTheEarlierBackups() {
        Path good = backup(1);
        sim.ids().forEach(sim::crash);
        sim.forceNewCluster("n1");
        sim.restart("n1");
        sim.runFor(WAIT);
        backup(1);

        assertTrue(Files.exists(good));
    }

    @Test
    void theBackupIdOutlastsTheDisksOfAllMembers() {
        Path first = backup(1);
        for (String id : sim.ids()) {
            sim.crash(id);
            sim.wipe(id);
            sim.restart(id);
            sim.runFor(WAIT);
        }
        sim.node("n3").administration().backup(directory, 1, WAIT);

        assertFalse(Files.exists(first));
    }

    @Test
    void thePropertyOfOneMemberResumesAllForOneRestoreOnly() {
        restoreAs("staging");
        keys.put(
                RESUME,
                String.valueOf(sim.node("n1").glance("muster-topics").warning())
                        .replaceAll("(?s).*resume=(\\w+).*", "$1"));
        sim.restart("n2");
        sim.runFor(WAIT.multipliedBy(2));
        assertEquals(ALL, ran);
        sim.ids().forEach(id -> assertFalse(saysPaused(id), id));

        restoreAs("staging");
        ran.clear();
        assertPaused();
    }
}
