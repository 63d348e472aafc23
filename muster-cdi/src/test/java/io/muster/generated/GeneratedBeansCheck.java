package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.cdi.Cluster;
import io.muster.cdi.Warnings;
import io.muster.cdi.extension.MusterExtension;
import io.muster.generated.Program.Mistake;
import io.muster.inspect.History;
import io.muster.internal.NodeInternals;
import io.muster.lite.LiteExtension;
import io.muster.testing.Sim;
import io.muster.testing.scale.SeedRange;
import jakarta.enterprise.inject.spi.Extension;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares generated beans with the same classes as plain objects. A program is refused, or it gives the same answers
 * on three nodes, also after a snapshot and a crash of all. The answers include the denials and the effects so far.
 * The checks are strict, and a program without a mistake gets no error and no warning.
 *
 * <p>Each seed is one program. A failure keeps their sources.
 */
@Tag("slow")
abstract class GeneratedBeansCheck {
    private static final int BATCH = 50;
    private static final String CHECKS = "muster.checks.determinism";
    private static final String EXTENSIONS = "META-INF/services/" + Extension.class.getName();

    /** The calls as node and item, between a snapshot, crashes of all nodes and a rewind. */
    private static final List<String> STEPS = List.of(
            "n3:",
            "n1:a",
            "n2:b",
            "n1:",
            "n2:",
            "n3:",
            "snapshot",
            "n3:c",
            "crash",
            "n1:",
            "n2:d",
            "rewind",
            "n1:",
            "n2:",
            "n3:");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<String> failures = new ArrayList<>();
    private final boolean lite;
    private final SeedRange seeds;

    /** Each front end has a subclass, so that two JVMs share the work. */
    GeneratedBeansCheck(boolean lite, SeedRange seeds) {
        this.lite = lite;
        this.seeds = seeds;
    }

    @Test
    void aProgramIsRefusedOrAnswersAsThePlainOne() throws Exception {
        Files.createDirectories(directory.resolve(EXTENSIONS).getParent());
        Files.writeString(
                directory.resolve(EXTENSIONS), (lite ? LiteExtension.class : MusterExtension.class).getName());
        Files.writeString(
                Files.createDirectories(directory.resolve("library/META-INF"))
                        .resolve("microprofile-config.properties"),
                CHECKS + "=" + System.getProperty(CHECKS, "error"));
        int count = seeds.count();
        // Each front end gets other programs, unless seeds are given.
        long first = seeds.first() + (lite && seeds.fixed() ? count : 0);
        for (long from = first; from < first + count; from += BATCH) {
            List<Program> programs = LongStream.range(from, Math.min(from + BATCH, first + count))
                    .mapToObj(Program::of)
                    .toList();
            compile(programs);
            // Correct programs share a cluster, because starting the containers takes most of the time.
            check(programs.stream()
                    .filter(each -> each.mistake() == Mistake.NONE)
                    .toList());
            for (Program program : programs) {
                if (program.mistake() != Mistake.NONE) {
                    check(List.of(program));
                }
            }
        }
        assertTrue(
                failures.isEmpty(),
                () -> failures.size() + " programs in " + directory + "\n" + String.join("\n", failures));
    }

    private Path home(Program program) {
        return directory.resolve("p" + program.seed());
    }

    /** Gives each program a directory of its own, so that it is no part of the application of another. */
    private void compile(List<Program> programs) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-g", "-parameters", "-proc:none", "-nowarn", "-d", directory.toString()));
        for (Program program : programs) {
            Files.createDirectories(home(program).resolve("shop"));
            for (var file : new ProgramSource(program, lite).files().entrySet()) {
                arguments.add(Files.writeString(home(program).resolve(file.getKey() + ".java"), file.getValue())
                        .toString());
            }
        }
        arguments.add(Files.writeString(directory.resolve("Library.java"), Collaborator.LIBRARY)
                .toString());
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler().run(null, said, said, arguments.toArray(String[]::new)),
                () -> said.toString(StandardCharsets.UTF_8));
        if (!Files.exists(directory.resolve("library/vendor"))) {
            Files.move(directory.resolve("vendor"), directory.resolve("library/vendor"));
        }
        for (Program program : programs) {
            Files.move(
                    directory.resolve("shop/p" + program.seed()), home(program).resolve("shop/p" + program.seed()));
        }
    }

    private URLClassLoader load(List<Program> programs) throws IOException {
        List<URL> homes =
                new ArrayList<>(List.of(directory.resolve("library").toUri().toURL()));
        for (Program program : programs) {
            homes.add(home(program).toUri().toURL());
        }
        return new URLClassLoader(homes.toArray(URL[]::new), getClass().getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.equals(EXTENSIONS)
                        ? Collections.enumeration(
                                List.of(directory.resolve(name).toUri().toURL()))
                        : super.getResources(name);
            }
        };
    }

    private void check(List<Program> programs) throws Exception {
        String failure = programs.isEmpty() ? null : failureOf(programs);
        int known = failures.size();
        if (failure != null && programs.size() > 1) {
            for (Program program : programs) {
                check(List.of(program));
            }
        }
        if (failure != null && failures.size() == known) {
            failures.add(programs + ": " + failure.lines().limit(5).collect(Collectors.joining(" "))
                    + "\nrepeat it with "
                    + SeedRange.command(
                            getClass().getSimpleName(), programs.getFirst().seed()) + ".."
                    + programs.getLast().seed());
        }
    }

    /** Returns how the programs break the rule, or null. */
    private String failureOf(List<Program> programs) throws Exception {
        boolean correct = programs.getFirst().mistake() == Mistake.NONE;
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = load(programs);
                Warnings warnings = new Warnings()) {
            Thread.currentThread().setContextClassLoader(loader);
            List<Transcript> seen = replicated(programs, loader);
            // No answer could show this mistake, because the run ends before a timer fires.
            assertNotEquals(Mistake.BACKGROUND_CHANGE, programs.getFirst().mistake(), "the program is accepted");
            for (int i = 0; i < programs.size(); i++) {
                assertEquals(plain(programs.get(i)).answers(), seen.get(i).answers());
            }
            return correct
                    ? warnings.with("MUSTER-1").stream()
                            .filter(each -> !each.contains("MUSTER-15"))
                            .findFirst()
                            .orElse(null)
                    : null;
        } catch (RuntimeException | AssertionError e) {
            boolean refused = String.valueOf(e.getMessage()).contains("MUSTER-1000");
            return refused && !correct ? null : e.toString();
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
        }
    }

    private Transcript plain(Program program) throws Exception {
        try (URLClassLoader loader = load(List.of(program))) {
            Object caller =
                    loader.loadClass(program.caller()).getMethod("plain").invoke(null);
            Transcript transcript = new Transcript();
            STEPS.stream()
                    .filter(step -> step.contains(":"))
                    .forEach(step -> transcript.call(caller, step.substring(3)));
            return transcript;
        }
    }

    private List<Transcript> replicated(List<Program> programs, ClassLoader loader) throws ClassNotFoundException {
        List<Class<?>> beans = new ArrayList<>();
        for (Program program : programs) {
            List<String> names = new ArrayList<>(List.of("Caller", "Ids", "Passing", program.bean()));
            names.addAll(program.flow().collaborator().beans(program));
            for (String name : names) {
                beans.add(loader.loadClass(program.caller().replace("Caller", name)));
            }
        }
        List<Transcript> transcripts =
                Stream.generate(Transcript::new).limit(programs.size()).toList();
        try (Sim sim = Sim.open(programs.getFirst().seed(), 3, beans.toArray(Class<?>[]::new))) {
            for (String step : STEPS) {
                if (step.equals("snapshot")) {
                    sim.converge();
                    // The third node replays its whole log.
                    Stream.of("n1", "n2")
                            .forEach(node -> sim.bean(node, Cluster.class)
                                    .administration()
                                    .snapshot("default", Duration.ofSeconds(20)));
                } else if (step.equals("rewind")) {
                    rewind(sim);
                } else if (step.equals("crash")) {
                    sim.nodes().forEach(sim::crash);
                    sim.restartAll();
                } else {
                    for (int i = 0; i < programs.size(); i++) {
                        Object caller = sim.bean(
                                step.substring(0, 2),
                                loader.loadClass(programs.get(i).caller()));
                        transcripts.get(i).call(caller, step.substring(3));
                    }
                }
            }
        }
        return transcripts;
    }

    /** Rewinds on the node that has the whole log. A refusal is allowed, but a change of any later answer is not. */
    private static void rewind(Sim sim) {
        History history = NodeInternals.of(sim.bean("n3", Cluster.class).telemetry())
                .replicas()
                .history();
        try {
            history.rewind(
                    "default",
                    history.codeOf("default"),
                    History.LATEST,
                    null,
                    Duration.ofSeconds(20),
                    History.Rewound::index);
        } catch (ServiceException e) {
            assertTrue(e.getMessage().contains("could affect the running application"), e.getMessage());
        }
    }
}
