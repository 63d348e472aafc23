package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.Report;
import io.muster.testing.process.Run;
import io.muster.testing.process.nemesis.FlippedBit;
import io.muster.testing.process.nemesis.Garbage;
import io.muster.testing.process.nemesis.Kill;
import io.muster.testing.process.nemesis.KillAll;
import io.muster.testing.process.nemesis.Partition;
import io.muster.testing.process.nemesis.Partition.Form;
import io.muster.testing.process.nemesis.Pause;
import io.muster.testing.process.nemesis.ResetStorm;
import io.muster.testing.process.nemesis.SlowLinks;
import io.muster.testing.process.nemesis.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs of the black-box kit: three processes, callers of all beans, one kind of harm per run, all checks at the end.
 * Each prints its report in one line.
 */
@Tag("deep")
class BlackBoxIT {
    private static final Duration USUAL = Duration.ofSeconds(30);
    private static final Duration ONCE = Duration.ZERO;
    /** Each of the five workloads has a caller at each node, so whichever is struck, it is asked for everything. */
    private static final Run.Load LOAD = new Run.Load(17, Duration.ofMillis(30), Duration.ofSeconds(2), 1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private void run(String name, Duration time, List<? extends Nemesis> nemeses) {
        try (ProcessCluster cluster = ProcessCluster.start(3, directory, ExampleNodes.command());
                Run run = Run.start(name, cluster, LOAD, Workloads.all())) {
            run.strikeFor(time, nemeses);
            Report report = run.finish();
            System.out.println(report);
            // none of these needs root or a tool, so none may be skipped
            assertEquals(
                    nemeses.stream().map(Nemesis::kind).collect(Collectors.toSet()),
                    report.faults().keySet());
        }
    }

    @Test
    void killedLeaders() {
        run("kill leader", USUAL, List.of(new Kill(Target.LEADER)));
    }

    @Test
    void partitions() {
        run("partition", USUAL, Stream.of(Form.values()).map(Partition::new).toList());
    }

    @Test
    void pauses() {
        run("pause", USUAL, List.of(new Pause(Target.LEADER), new Pause(Target.FOLLOWER)));
    }

    @Test
    void strangersBadLinksAndRottenBits() {
        Nemesis slow = new SlowLinks(Target.LEADER, Duration.ofMillis(30), 200_000);
        run(
                "garbage, bad links, flipped bit",
                ONCE,
                List.of(new Garbage(30), slow, new ResetStorm(6), new FlippedBit(0.1)));
    }

    @Test
    @EnabledIfSystemProperty(named = "muster.blackbox.seconds", matches = "\\d+")
    void everythingForAsLongAsIsAskedFor() {
        List<Nemesis> all = new ArrayList<>();
        for (Target target : Target.values()) {
            all.add(new Kill(target));
            all.add(new Pause(target));
            all.add(new SlowLinks(target, Duration.ofMillis(30), 200_000));
        }
        for (Form form : Form.values()) {
            all.add(new Partition(form));
        }
        all.addAll(List.of(new KillAll(), new ResetStorm(20), new Garbage(200), new FlippedBit(0.1)));
        run("everything", Duration.ofSeconds(Long.getLong("muster.blackbox.seconds", 60)), all);
    }
}
