package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Cluster;
import io.muster.cdi.Warnings;
import io.muster.testing.Sim;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the printed remedies. A program gets its message, the test makes the edit, and the program then deploys
 * without a word and answers as the unedited plain one, also after a snapshot and a crash of all nodes.
 */
@Tag("slow")
class RemediesTest {

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Keeps the jars of the class path open between the compilations. */
    @AutoClose
    private static final StandardJavaFileManager FILES =
            COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.muster.generated.Remedy#all")
    void theEditThatAMessageNamesMakesTheBeanRight(Remedy remedy) throws Exception {
        String source = remedy.source(false);
        String config = remedy.config(false);
        String said;
        try (Warnings warnings = new Warnings()) {
            said = remedy.stops()
                    ? assertThrows(RuntimeException.class, () -> answers("mistaken", source, config, 1))
                            .toString()
                    : answers("mistaken", source, config, 1) + " " + warnings.with("MUSTER-1");
        }
        assertEquals(List.of(), remedy.missingIn(said), said);
        assertFalse(remedy.isRepeatedIn(said), said);
        List<String> plain = answers("plain", remedy.plain(), config, 1);
        try (Warnings warnings = new Warnings()) {
            assertEquals(plain, answers("edited", remedy.source(true), remedy.config(true), 3));
            assertEquals(
                    List.of(),
                    Stream.of("MUSTER-10", "MUSTER-11", "MUSTER-12", "MUSTER-16")
                            .flatMap(code -> warnings.with(code).stream())
                            .toList());
        }
    }

    @Test
    void anUnreadableInitializationStopsUnlessTheChecksWarn() throws Exception {
        String calls = IntStream.range(0, 70)
                .mapToObj(depth -> "int at" + depth + "() { return at" + (depth + 1) + "(); }")
                .collect(Collectors.joining(" ", "other int at70() { return 1; } ", ""));
        String source = new Remedy(List.of(
                        calls,
                        "store @Inject Other other; @PostConstruct private void on() { log.add(\"\" + other.at0()); }",
                        "add log.add(name);"))
                .source(false);
        assertEquals(
                "[1, old]",
                answers("first", source, "muster.checks.determinism=warn", 1).getFirst());
        RuntimeException refusal = assertThrows(RuntimeException.class, () -> answers("second", source, "", 1));
        assertTrue(refusal.toString().contains("MUSTER-1415"), refusal::toString);
    }

    @Test
    void aCallerThatIsTooLargeForTheAnalysisDeploys() throws Exception {
        String calls = IntStream.range(0, 70)
                .mapToObj(depth -> "static void at" + depth + "(List<String> all) { at" + (depth + 1) + "(all); }")
                .collect(Collectors.joining(" ", "types static void at70(List<String> all) { all.size(); } ", ""));
        String source = new Remedy(List.of(calls, "add log.add(name);", "call store.add(name); at0(store.log());"))
                .source(false);
        try (Warnings warnings = new Warnings()) {
            assertEquals("[old]", answers("large", source, "", 1).getFirst());
            assertFalse(warnings.with("MUSTER-1415 Caller.apply").isEmpty());
        }
    }

    @Test
    void aCallerThatIsTooLargeForTheOtherChecksMayNotSaveWhatItHasRead() {
        String rules = IntStream.range(0, 40)
                .mapToObj(rule -> IntStream.range(rule + 1, Math.min(40, rule + 9))
                        .mapToObj(next -> "if (all.size() == " + next + ") { rule" + next + "(all); }")
                        .collect(Collectors.joining(" ", "static void rule" + rule + "(List<String> all) {", "}")))
                .collect(Collectors.joining(" ", "types ", ""));
        String source = new Remedy(List.of(
                        rules,
                        "store @Replicated public void save(List<String> all) { log.clear(); log.addAll(all); }",
                        "call List<String> all = store.log(); rule0(all); store.save(all);"))
                .source(false);
        String said = assertThrows(RuntimeException.class, () -> answers("large", source, "", 1))
                .toString();
        assertTrue(said.contains("MUSTER-1162 Caller.apply"), said);
    }

    @Test
    void aLibrarysClassThatCanHoldAnyObjectIsRefusedInTheState() throws Exception {
        String field = "private final Map<String, io.muster.generated.Document> documents = new TreeMap<>();";
        String source = new Remedy(List.of("store " + field, "add log.add(name);")).source(false);
        String said = assertThrows(RuntimeException.class, () -> answers("library", source, "", 1))
                .toString();
        assertTrue(said.contains("MUSTER-1137 Store.documents: holds io.muster.generated.Document"), said);
        String reviewed = source.replace(field, "@DeterminismReviewed(\"MUSTER-1137: why\") " + field);
        assertEquals("[old]", answers("reviewed", reviewed, "", 1).getFirst());
    }

    @Test
    void thePrintedReviewsAcknowledgeARefusalInOneRound() throws Exception {
        String source = new Remedy(List.of(
                        "store /*Store.id*/ private final String id = UUID.randomUUID().toString();",
                        "store private String token() { return \"\" + Math.random(); }",
                        "store /*Store.add*/ @Replicated public void add(String name) {",
                        "store log.add(name.toLowerCase() + token()); }",
                        "store /*Store.again*/ @Replicated public void again() { log.add(token()); }",
                        "store @DeterminismReviewed(\"MUSTER-1122: one locale\") /*Store.upper*/",
                        "store @Replicated public void upper(String name) {",
                        "store log.add(name.toUpperCase() + System.nanoTime()); }",
                        "other @Inject Store store; /*Other.fill*/ @PostConstruct void fill() { store.again(); }"))
                .source(false);
        String said = assertThrows(RuntimeException.class, () -> answers("refused", source, "", 1))
                .toString();
        String pasted = source.replace("@DeterminismReviewed(\"MUSTER-1122: one locale\")", "");
        for (String entry :
                said.lines().filter(line -> line.startsWith("  MUSTER-")).toList()) {
            String own = entry.strip().split("[ (:]", 3)[1];
            Matcher review = Pattern.compile("(?:annotate|, and) ([\\w .()]+) with (@DeterminismReviewed\\(.*?\"\\))")
                    .matcher(entry);
            while (review.find()) {
                for (String target : review.group(1).split(" and ", -1)) {
                    String member = target.startsWith("the ") ? own : target.split("\\(", 2)[0];
                    pasted = pasted.replace("/*" + member + "*/", review.group(2));
                }
            }
        }
        assertFalse(pasted.contains("/*"), pasted);
        try (Warnings warnings = new Warnings()) {
            assertEquals(4, answers("reviewed", pasted, "", 1).size());
            assertEquals(List.of(), warnings.with("@DeterminismReviewed"));
        }
    }

    @SuppressWarnings("unchecked")
    private List<String> answers(String version, String source, String config, int nodes) throws Exception {
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {compile(version, source, config)}, outer)) {
            Thread.currentThread().setContextClassLoader(loader);
            Class<?> caller = loader.loadClass("shop.Caller");
            List<String> answers = new ArrayList<>();
            Class<?>[] beans = Stream.of(caller.getNestMembers())
                    .filter(type -> !type.isAnnotation() && type.getAnnotations().length > 0)
                    .toArray(Class<?>[]::new);
            try (Sim sim = Sim.open(1, nodes, beans)) {
                for (String name : List.of("old", "a", "b", "a")) {
                    if (name.equals("b") && nodes > 1) {
                        sim.converge();
                        Cluster cluster = sim.bean("n1", Cluster.class);
                        cluster.groups()
                                .forEach(group -> cluster.administration().snapshot(group, Duration.ofSeconds(20)));
                        sim.nodes().forEach(sim::crash);
                        sim.restartAll();
                    }
                    if (nodes > 1) {
                        // A node refuses a local read until it has run and replayed its log.
                        sim.leader();
                        sim.converge();
                    }
                    answers.add(((UnaryOperator<String>) sim.bean("n" + (1 + answers.size() % nodes), caller))
                            .apply(name));
                    sim.advance(Duration.ofSeconds(3));
                }
            }
            return answers;
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
        }
    }

    private URL compile(String version, String source, String config) throws IOException {
        Path home = directory.resolve(version);
        Files.writeString(
                Files.createDirectories(home.resolve("META-INF")).resolve("microprofile-config.properties"), config);
        String file = Files.writeString(home.resolve("Caller.java"), source).toString();
        StringWriter said = new StringWriter();
        List<String> options = List.of("-g", "-parameters", "-proc:none", "-d", home.toString());
        assertTrue(
                COMPILER.getTask(said, FILES, null, options, null, FILES.getJavaFileObjects(file))
                        .call(),
                said::toString);
        return home.toUri().toURL();
    }
}
