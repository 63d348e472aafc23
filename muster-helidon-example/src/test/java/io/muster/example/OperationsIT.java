package io.muster.example;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.Run;
import io.muster.testing.process.Workload;
import io.muster.testing.process.nemesis.Absence;
import io.muster.testing.process.nemesis.FullDisk;
import io.muster.testing.process.nemesis.RollingRestart;
import io.muster.testing.process.nemesis.SmallDisk;
import io.muster.testing.process.nemesis.Wipe;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What operators do to a cluster, and what a disk does to them, under load. Each step prints what it took. */
@Tag("deep")
class OperationsIT {
    /** Acknowledged while one node is away. */
    private static final int WRITES = 1_000;
    /** The same for the test of a long absence. */
    private static final int MANY_WRITES = Integer.getInteger("muster.writes", 0);

    private static final Duration TIMEOUT = Timeouts.seconds(12);
    private static final Run.Load LOAD = new Run.Load(8, Duration.ofMillis(10), TIMEOUT, 1);
    private static final Run.Load HEAVY = new Run.Load(96, Duration.ZERO, TIMEOUT, 1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private void run(String name, List<Nemesis> steps, String... options) {
        run(name, LOAD, Workloads.all(), steps, options);
    }

    private void run(String name, Run.Load load, List<Workload> workloads, List<Nemesis> steps, String... options) {
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(3, directory, ExampleNodes.command(options));
                Run run = Run.start(name, cluster, load, workloads)) {
            for (Nemesis step : steps) {
                System.out.println(run.strike(step));
            }
            System.out.println(run.finish());
        }
    }

    /** While n2 is away, n1 is needed for every write, though it has lost all that it had. */
    @Test
    void nodesThatWereWipedAwayOrRestartedTakePartAgain() {
        run(
                "operations",
                List.of(new Wipe("n1"), new Absence("n2", WRITES), new RollingRestart()),
                "-Dmuster.snapshot.entries=" + WRITES / 4,
                "-Dmuster.compaction.retain-entries=100");
    }

    @Test
    void aNodeThatWasAwayForManyWritesGetsASnapshotAndTheRestOfTheLog() {
        assumeTrue(MANY_WRITES > 0, "skipped: takes minutes; ask for it with -Dmuster.writes=200000");
        run(
                "long absence",
                HEAVY,
                List.of(new SequenceWorkload()),
                List.of(new Absence("n2", MANY_WRITES)),
                "-Dmuster.snapshot.entries=" + Math.max(100, MANY_WRITES / 4),
                "-Dmuster.compaction.retain-entries=100");
    }

    @Test
    void aLeaderWithAFullDiskLetsOthersLeadAndComesBackByItself() {
        List<SmallDisk> disks = new ArrayList<>();
        try {
            for (String node : List.of("n1", "n2", "n3")) {
                Optional<SmallDisk> disk = SmallDisk.mount(directory.resolve(node), 8);
                assumeTrue(disk.isPresent(), "skipped: this user may not mount a file system");
                disk.ifPresent(disks::add);
            }
            run(
                    "full disk",
                    List.of(new FullDisk(disks)),
                    "-Dmuster.log.segment-size=64KiB",
                    "-Dmuster.limits.command-size=8KiB");
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }
}
