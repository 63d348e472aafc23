package io.muster.cdi.compatibility;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static io.muster.cdi.compatibility.ReleasedJournal.BAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Administration;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.cdi.CallOptions;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.compatibility.ReleasedJournal.Diary;
import io.muster.testing.process.Await;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.function.Executable;

/**
 * Writes the archives that {@link OldReleasesTest} opens. Run it with the classes of a release of Muster, and with the
 * new directory under {@code directories/} as its argument.
 *
 * <p>An archive of idle nodes that still run holds what a crash would leave.
 */
public final class ReleasesRecorder {
    static final String BACKUP = "release.backup";

    private final Properties facts = new Properties();
    private final Path work;
    private final Path archives;

    private ReleasesRecorder(Path work, Path archives) {
        this.work = work;
        this.archives = archives;
    }

    /** Writes the archives into the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        ShiftedClock.set(ServicesRecorder.START);
        ReleasedJournal.recording = true;
        Path work = Files.createTempDirectory("muster-recording");
        new ReleasesRecorder(work, Path.of(arguments[0])).recordJournal();
        new ReleasesRecorder(work, Path.of(arguments[0])).recordDiary();
        new ReleasesRecorder(work, Path.of(arguments[0])).recordPreparedSwitch();
    }

    private void recordJournal() throws IOException {
        Path root = work.resolve("journal");
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            cluster.startAll("v1");
            cluster.add("one");
            for (int number = 1; number <= 3; number++) {
                cluster.start(number, "v2");
                cluster.awaitReady();
            }
            cluster.awaitActive();
            cluster.add("two");
            noteRelease(cluster.administration());
            assertVoided(() -> cluster.add(BAD));
            cluster.add("three");
            cluster.nodes().forEach(node -> assertEquals(3, cluster.lines(node).size()));
            cluster.nodes().forEach(node -> awaitOneSnapshot(root.resolve(node.id())));
            pack(root, "journal-log");
            backUp(cluster.administration(), "journal-backup");
            cluster.nodes().forEach(node -> node.administration().snapshot(DEFAULT_GROUP, TIMEOUT));
        }
        pack(root, "journal-stopped");
    }

    private void recordDiary() throws IOException {
        Path root = work.resolve("diary");
        try (Container container = ReleasedJournal.diary(root, "auto")) {
            Administration administration = container.get(Cluster.class).administration();
            Await.until(
                    "the release is active",
                    TIMEOUT,
                    () -> ReleasedJournal.isSettled(
                            administration.release(DEFAULT_GROUP).orElseThrow()));
            Diary diary = container.get(Diary.class);
            CallOptions.key("one").run(() -> diary.add("one"));
            noteRelease(administration);
            assertVoided(() -> CallOptions.key(BAD).run(() -> diary.add(BAD)));
            CallOptions.key("two").run(() -> diary.add("two"));
            backUp(administration, "diary-backup");
        }
        pack(root, "diary-stopped");
    }

    /** Packs logs that hold a precopy, a later write, the seal and the changes, but not the end of the switch. */
    private void recordPreparedSwitch() throws IOException {
        Path root = work.resolve("prices");
        Stop precopy = new Stop();
        Stop changes = new Stop();
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            cluster.start(1, new ReleasedPrices("v1", () -> {}, () -> {}));
            cluster.start(2, new ReleasedPrices("v1", () -> {}, () -> {}));
            ReleasedPrices old = new ReleasedPrices("v1", () -> {}, () -> {});
            MusterNode donor = cluster.start(3, old);
            cluster.awaitActive();
            old.write(donor, ReleasedPrices.ITEMS);
            noteRelease(cluster.administration());
            cluster.start(1, new ReleasedPrices("v2", precopy, changes));
            cluster.awaitReady();
            cluster.start(2, new ReleasedPrices("v2", precopy, changes));
            Await.until("the precopy is loaded", TIMEOUT, () -> precopy.arrived.get() == 2);
            old.write(donor, 3);
            precopy.open = true;
            Await.until("the changes are loaded", TIMEOUT, () -> changes.arrived.get() == 2);
            pack(root, "prices-prepared");
            changes.open = true;
        }
    }

    /** Blocks the appliers that reach it until it is opened. */
    private static final class Stop implements Runnable {
        final AtomicInteger arrived = new AtomicInteger();
        volatile boolean open;

        @Override
        public void run() {
            arrived.incrementAndGet();
            Await.until("the recording continues", TIMEOUT, () -> open);
        }
    }

    /** A node deletes its older snapshots in the background, which must not overlap with the packing. */
    private static void awaitOneSnapshot(Path directory) {
        File snapshots = directory.resolve("snap").toFile();
        Await.until(
                "at most one snapshot is left",
                TIMEOUT,
                () -> !snapshots.exists() || snapshots.list((parent, name) -> !name.endsWith(".stop")).length <= 1);
    }

    private void noteRelease(Administration administration) {
        Administration.ReleaseStatus release =
                administration.release(DEFAULT_GROUP).orElseThrow();
        facts.put("release", release.active());
        facts.put("opened", Long.toString(release.openedIndex()));
    }

    private static void assertVoided(Executable write) {
        assertEquals("MUSTER-0404", assertThrows(MusterException.class, write).code());
    }

    private void backUp(Administration administration, String name) throws IOException {
        Path root = Files.createDirectories(work.resolve(name));
        try (OutputStream out = Files.newOutputStream(root.resolve(BACKUP))) {
            administration.backup(out, TIMEOUT);
        }
        pack(root, name);
    }

    private void pack(Path root, String name) throws IOException {
        Archives.pack(root, facts, archives.resolve(name + ".zip"));
    }
}
