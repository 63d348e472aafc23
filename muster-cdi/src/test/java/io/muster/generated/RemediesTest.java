package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Cluster;
import io.muster.cdi.Warnings;
import io.muster.testing.Sim;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows the printed remedies. A program gets its message, the test makes the edit, and the program then deploys
 * without a word and answers as the unedited plain one, also after a snapshot and a crash of all nodes.
 */
@Tag("slow")
class RemediesTest {
    @SuppressWarnings("InlineFormatString")
    private static final String PROGRAM = """
            package shop;
            import io.muster.Replayable;
            import io.muster.cdi.*;
            import jakarta.annotation.*;
            import jakarta.enterprise.context.*;
            import jakarta.inject.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import org.eclipse.microprofile.config.inject.ConfigProperty;
            @ApplicationScoped public class Caller implements java.util.function.UnaryOperator<String> {
                public enum Color { RED, GREEN }
                public static class Item { public String name; public int uses; /* item */ }
                @ApplicationScoped public static class Other { %s }
                @ApplicationScoped public static class Store { private final List<String> log = new ArrayList<>(); %s
                    public List<String> log() { return log; } }
                @Inject Store store;
                @Inject Other other;
                public String apply(String name) { %s return "" + store.log(); }
            }
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void theEditThatAMessageNamesMakesTheBeanRight(Remedy remedy) throws Exception {
        String source = PROGRAM.formatted(remedy.other, remedy.store, remedy.call);
        String said;
        try (Warnings warnings = new Warnings()) {
            said = remedy.stops()
                    ? assertThrows(RuntimeException.class, () -> answers("mistaken", source, 1))
                            .toString()
                    : answers("mistaken", source, 1) + " " + warnings.with("MUSTER-1");
        }
        assertTrue(said.lines().anyMatch(line -> line.contains(remedy.code) && line.contains(remedy.advice)), said);
        List<String> plain = answers("plain", source.replace("@Replicated", ""), 1);
        try (Warnings warnings = new Warnings()) {
            assertEquals(plain, answers("edited", remedy.edit(source), 3));
            assertEquals(
                    List.of(),
                    Stream.of("MUSTER-11", "MUSTER-12", "MUSTER-16")
                            .flatMap(code -> warnings.with(code).stream())
                            .toList());
        }
    }

    @SuppressWarnings("unchecked")
    private List<String> answers(String version, String source, int nodes) throws Exception {
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {compile(version, source)}, outer)) {
            Thread.currentThread().setContextClassLoader(loader);
            Class<?> caller = loader.loadClass("shop.Caller");
            List<String> answers = new ArrayList<>();
            try (Sim sim = Sim.open(
                    1, nodes, caller, loader.loadClass("shop.Caller$Store"), loader.loadClass("shop.Caller$Other"))) {
                for (String name : List.of("old", "a", "b", "a")) {
                    if (name.equals("b") && nodes > 1) {
                        sim.converge();
                        sim.bean("n1", Cluster.class).administration().snapshot("default", Duration.ofSeconds(20));
                        sim.nodes().forEach(sim::crash);
                        sim.restartAll();
                    }
                    answers.add(
                            ((UnaryOperator<String>) sim.bean("n" + (1 + answers.size() % nodes), caller)).apply(name));
                    sim.advance(Duration.ofSeconds(3));
                }
            }
            return answers;
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
        }
    }

    private URL compile(String version, String source) throws IOException {
        Path home = directory.resolve(version);
        Files.writeString(
                Files.createDirectories(home.resolve("META-INF")).resolve("microprofile-config.properties"),
                "muster.checks.determinism=strict-2\nshop.limit=2");
        String file = Files.writeString(home.resolve("Caller.java"), source).toString();
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, said, said, "-g", "-parameters", "-proc:none", "-d", home.toString(), file),
                () -> said.toString(StandardCharsets.UTF_8));
        return home.toUri().toURL();
    }
}
