package io.muster.testing.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.linear.History;
import io.muster.testing.linear.Recorder;
import io.muster.testing.process.TinyService.Fault;
import io.muster.testing.process.nemesis.FlippedBit;
import io.muster.testing.process.nemesis.FullDisk;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks and output files of a run, with a correct service and with deliberately broken ones. */
@Tag("deep")
class RunTest {
    private static final Run.Load LOAD = new Run.Load(2, Duration.ofMillis(1), Timeouts.seconds(20), 1);
    private static final Duration PACE = Duration.ofMillis(10);
    private static final Duration LEAK_TIMEOUT = Duration.ofMillis(200);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    /** A workload that writes and records the responses. */
    private static final class Writes implements Workload {
        private final Recorder recorder = new Recorder();

        @Override
        public String name() {
            return "writes";
        }

        @Override
        public void step(Caller caller) {
            Recorder.Call call = recorder.call(caller.number(), "put", "k", "v");
            Scene.demand(
                    caller.write(node -> node.post("/value", "text/plain", "", ""))
                            .ok(),
                    "a write failed");
            call.ok();
        }

        @Override
        public void check(ProcessCluster cluster) {
            recorder.call(-1, "get", "k").ok("v");
        }

        @Override
        public String readPath() {
            return "/value";
        }

        @Override
        public Optional<History> history() {
            return Optional.of(recorder.history());
        }
    }

    /** A workload that requests a nonexistent path. */
    private record Mistyped() implements Workload {
        @Override
        public String name() {
            return "mistyped";
        }

        @Override
        public void step(Caller caller) {
            Answer _ = caller.read(node -> node.get("/mistyped"));
        }

        @Override
        public void check(ProcessCluster cluster) {}
    }

    /** A fault that does nothing and reports success. */
    private record Calm() implements Nemesis {
        @Override
        public String kind() {
            return "calm";
        }

        @Override
        public Strike strike(Scene scene) {
            return new Strike.Happened("nothing");
        }
    }

    private Report run(Fault fault, List<Nemesis> nemeses) {
        return run(fault, nemeses, List.of(new Writes()));
    }

    private Report run(Fault fault, List<Nemesis> nemeses, List<Workload> workloads) {
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(1, directory, TinyService.command(fault));
                Run run = Run.start("a run", cluster, LOAD, workloads, PACE, LEAK_TIMEOUT)) {
            nemeses.forEach(run::strike);
            run.progress().await(1);
            return run.finish();
        }
    }

    private String failure(Fault fault, List<Nemesis> nemeses) {
        return String.valueOf(
                assertThrows(AssertionError.class, () -> run(fault, nemeses)).getMessage());
    }

    private Path history() {
        return directory.resolve("history-a-run-writes.txt");
    }

    @Test
    void aRunAgainstACorrectServicePassesAndSavesItsOperationHistory() throws IOException {
        Report report = run(Fault.NONE, List.of(new Calm(), new Calm()));
        assertEquals(Map.of("calm", 2), report.faults());
        History history = History.read(history());
        assertTrue(history.operations().size() > 100, history::toString);
        assertEquals(-1, history.operations().getLast().process(), "the last check belongs to it");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aResourceLeakFailsTheRunAndTheFailureNamesTheHistoryFile() {
        for (Fault fault : List.of(Fault.LEAKS_SOCKETS, Fault.LEAKS_THREADS)) {
            String said = failure(fault, List.of(new Calm(), new Calm()));
            assertTrue(said.contains("releases its resources"), said);
            assertTrue(said.contains("history: " + history()), said);
        }
    }

    @Test
    void theRunFailsIfNoCallOfAWorkloadSucceeds() {
        AssertionError failure = assertThrows(
                AssertionError.class,
                () -> run(Fault.NONE, List.of(new Calm()), List.of(new Writes(), new Mistyped())));
        assertTrue(
                String.valueOf(failure.getMessage()).contains("no call of the workload 'mistyped' succeeded"),
                failure::toString);
    }

    @Test
    void clientsAreDistributedSoThatEachWorkloadHasOneOnEachNode() {
        for (int nodes = 1; nodes <= 5; nodes++) {
            for (int workloads = 1; workloads <= 6; workloads++) {
                Set<List<Integer>> pairs = new HashSet<>();
                for (int caller = 0; caller < workloads * nodes; caller++) {
                    pairs.add(List.of(caller % workloads, Run.homeOf(caller, workloads, nodes)));
                }
                assertEquals(workloads * nodes, pairs.size(), pairs::toString);
            }
        }
    }

    @Test
    void theRunFailsIfANodeReportsReadyWithoutAQuorum() {
        List<Nemesis> calm = List.of(new Calm(), new Calm(), new Calm(), new Calm());
        String said = failure(Fault.IS_NOT_READY, calm);
        assertTrue(said.contains("readiness: node n1 reports that it is ready"), said);
    }

    @Test
    void aRunReportsSkippedFaultsAndFailsIfNoFaultWasEvenAttempted() {
        Report report = run(Fault.NONE, List.of(new FullDisk(List.of()), new FlippedBit(0.1)));
        assertEquals(Map.of(), report.faults());
        assertEquals(2, report.skipped().size());
        assertTrue(report.toString().contains("skipped: flipped bit in the log (there is no log in"));
        assertTrue(report.toString().contains("full disk (no small file system could be mounted for [n1]) 1"));
        String said = failure(Fault.NONE, List.of());
        assertTrue(said.contains("the run verified nothing"), said);
    }
}
