package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.json.Json;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ImportVerbTest {
    @TempDir
    Path directory;

    private TestCluster cluster;
    private ReplicatedCollections collections;

    public record Login(Map<String, Object> attributes) {}

    public record Content(long cents) {}

    public interface Cart {
        @Rpc(persisted = true)
        long add(long cents);
    }

    public record SavedCart(EntityContext context) implements Cart {
        @Override
        public long add(long cents) {
            long sum = context.state(Content.class).map(Content::cents).orElse(0L) + cents;
            context.save(Content.class, new Content(sum));
            return sum;
        }
    }

    @BeforeEach
    void start() {
        startIn("first");
    }

    private void startIn(String name) {
        cluster = new TestCluster(directory.resolve(name), "n1");
        var _ = DataVerbsTest.start(cluster);
        collections = cluster.on("n1").services.collections();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Entities<Cart> carts() {
        return cluster.on("n1")
                .services
                .entities()
                .register(EntityType.builder("cart", Cart.class, SavedCart::new).build());
    }

    private String file(String text) throws IOException {
        return Files.writeString(directory.resolve("in.json"), text).toString();
    }

    /** Leaves out the plain state machine, which takes no import. */
    private List<String> entries() {
        return cluster.muster("export", "--unmasked")
                .lines()
                .filter(line -> line.matches("\\{\"(collection|entity)\".*"))
                .toList();
    }

    @Test
    void everyKindReturnsToAnEmptyClusterOnce() throws IOException {
        Login login = new Login(Map.of("id", 42L, "credit", new BigDecimal("19.90"), "visits", 3));
        collections.map("logins", String.class, Login.class).put("s1", login, Duration.ofHours(1));
        collections.set("set", Long.class).add(7L);
        collections.counter("counter").set(4711);
        collections.list("list", String.class).addAll(List.of("a", "b", "a"));
        List.of("mail", "mail").forEach(collections.queue("queue", String.class)::add);
        collections.multimap("roles", String.class, String.class).putAll("ann", List.of("admin", "user"));
        collections.ref("ref", String.class).set("on");
        collections.priorityQueue("ranks", String.class, String.class).put("k", "v", 5);
        carts().get("ann").add(250);
        List<String> before = entries();
        String file = file(cluster.muster("export", "--unmasked").replaceAll("(?m)^\\{\"bean\".*$", ""));
        cluster.close();

        startIn("second");
        Entities<Cart> carts = carts();
        Map<String, Login> logins = collections.map("logins", String.class, Login.class);
        assertTrue(cluster.muster(0, "import", "--dry-run", file).err().contains("would be added: collection ref"));
        assertEquals(List.of(), entries());
        for (int run = 0; run < 2; run++) {
            cluster.muster("import", file);
            assertEquals(before, entries());
        }
        assertEquals(login, logins.get("s1"));
        assertEquals(251, carts.get("ann").add(1));
    }

    @Test
    void whatDiffersIsNamedAndStaysUnlessItIsOverwritten() throws IOException {
        List<String> list = collections.list("list", String.class);
        // The list spans several requests.
        IntStream.range(0, 12).forEach(i -> list.addAll(List.of("x".repeat(100_000) + i)));
        Map<String, String> map = collections.map("map", String.class, String.class);
        map.putAll(Map.of("a", "1", "b", "2"));
        collections.counter("counter").set(5);
        List<String> before = entries();
        String file = file(String.join("\n", before));
        list.subList(2, 12).clear();
        list.set(1, "other");
        map.remove("a");
        map.put("b", "3");
        collections.counter("counter").set(6);

        String notes = cluster.muster(MusterCli.FAILED, "import", file).err();
        for (String named : List.of("collection counter differs", "collection list differs", "collection map \"b\"")) {
            assertTrue(notes.contains(named), notes);
        }
        assertEquals(Map.of("a", "1", "b", "3"), Map.copyOf(map));
        assertEquals(2, list.size());
        cluster.muster("import", "--overwrite", file);
        assertEquals(before, entries());
    }

    @Test
    void aSelectionOfElementsReplacesNoList() throws IOException {
        List<String> list = collections.list("list", String.class);
        list.addAll(List.of("a", "b", "c"));
        List<String> lines = entries();
        list.set(0, "z");
        // The head of a selection by rewind has no number of entries.
        String selection = "{\"export\":{}}\n" + lines.get(0) + "\n{\"end\":{}}";
        for (String text : List.of(lines.get(1), lines.get(0) + lines.get(2), selection)) {
            String file = file(text);
            for (String verb : List.of("import", "collections put list --from")) {
                List<String> words = new ArrayList<>(List.of(verb.split(" ", -1)));
                words.addAll(List.of(file, "--overwrite"));
                String said = cluster.muster(MusterCli.USAGE, words.toArray(String[]::new))
                        .err();
                assertTrue(said.contains("only some elements"), said);
                assertEquals(List.of("z", "b", "c"), List.copyOf(list));
            }
        }
    }

    @Test
    void putFromImportsTheLinesOfOneCollectionAndThoseWithoutAName() throws IOException {
        Map<String, String> map = collections.map("map", String.class, String.class);
        Map<String, String> other = collections.map("other", String.class, String.class);
        map.put("a", "newer");
        String file = file("""
                {"collection":"map","key":"a","value":"1"}
                {"collection":"other","key":"b","value":"2"}
                {"key":"c","value":"3"}""");
        String said =
                cluster.muster(0, "collections", "put", "map", "--from", file).err();
        assertTrue(said.contains("differs from the file, and is kept: collection map \"a\""), said);
        assertEquals(Map.of("a", "newer", "c", "3"), Map.copyOf(map));
        cluster.muster("collections", "put", "map", "--overwrite", "--from", file);
        assertEquals(Map.of("a", "1", "c", "3"), Map.copyOf(map));
        assertTrue(other.isEmpty());

        // A repetition under a key would replace the later value, although the key promises no further effect.
        map.put("a", "later");
        String[] keyed = {"collections", "put", "map", "--overwrite", "--from", file, "--idempotency-key", "k"};
        said = cluster.muster(MusterCli.USAGE, keyed).err();
        assertTrue(said.contains("omit --idempotency-key"), said);
        cluster.muster("collections", "put", "map", "--from", file);
        assertEquals("later", map.get("a"));
    }

    @Test
    void filesAreReadAsPeopleSaveThem() throws IOException {
        Map<String, String> map = collections.map("map", String.class, String.class);
        String first = "{\"collection\":\"map\",\"key\":\"a\",\"value\":\"Zo\u00eb \\\"}\"}";
        String second = "{\n  \"fields\" : 1,\n  \"collection\": \"other\"\n}";
        Path file = directory.resolve("saved.json");
        for (String text :
                List.of(first + "\r\n" + second, "[\n" + first + ",\n" + second + "\n]", "[" + first + "]")) {
            for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16BE, StandardCharsets.UTF_16LE)) {
                Files.writeString(file, "\uFEFF" + text, charset);
                cluster.muster("collections", "put", "map", "--from", file.toString());
                assertEquals("Zo\u00eb \"}", map.remove("a"));
            }
        }
    }

    @Test
    void utf16WithoutAMarkIsRefusedWithItsRemedy() throws IOException {
        Path file = directory.resolve("saved.json");
        for (var charset : List.of(StandardCharsets.UTF_16BE, StandardCharsets.UTF_16LE)) {
            Files.writeString(file, "{\"collection\":\"map\",\"key\":\"a\",\"value\":\"1\"}", charset);
            String said =
                    cluster.muster(MusterCli.USAGE, "import", file.toString()).err();
            assertTrue(said.contains("save it as UTF-8, or as UTF-16 with a byte order mark"), said);
        }
    }

    @Test
    void aWrongLineIsNamedAndNothingIsWritten() throws IOException {
        Map<String, String> map = collections.map("map", String.class, String.class);
        String right = "{\"collection\":\"map\",\"key\":\"a\",\"value\":\"1\"}\n";
        Map<String, String> refusals = Map.of(
                right.replace("}", ",\"ttl\":60}"),
                "'ttl'",
                right.replace("\"map\"", "\"mop\""),
                "'mop'",
                right.replace("}", ",\"inexact\":\"shared\"}"),
                "inexact",
                right.replace("\"1\"", Json.write("x".repeat(3 << 20))),
                "more than",
                right.replace("\"1\"", Json.write("x".repeat(200_000))),
                "command-size",
                "{\"bean\":\"Customers\",\"field\":\"none\",\"value\":1}",
                "'none'",
                right.replace("\"1\"", "[".repeat(5_000) + "]".repeat(5_000)),
                "restore a backup (collection map, key a)",
                "{\"key\":",
                "unfinished");
        for (Map.Entry<String, String> each : refusals.entrySet()) {
            String said = cluster.muster(MusterCli.USAGE, "import", file(right + each.getKey()))
                    .err();
            assertTrue(said.contains("line 2") && said.contains(each.getValue()), said);
            assertTrue(map.isEmpty());
        }
    }

    @Test
    void anImportThatDoesNotFitSaysWhatItHasWritten() throws IOException {
        cluster.deploy(
                "n1",
                new Customers(),
                "muster.release",
                "off",
                TestNode.COLLECTIONS,
                "",
                "muster.management.allow-writes",
                "true",
                "muster.collections.max-bytes",
                "1MiB");
        cluster.awaitReady();
        Map<String, String> map = cluster.on("n1").services.collections().map("map", String.class, String.class);
        String text = IntStream.range(0, 300)
                .mapToObj(i -> Json.write(Map.of("collection", "map", "key", "k" + i, "value", "x".repeat(10_000))))
                .collect(Collectors.joining("\n"));
        String said = cluster.muster(MusterCli.FAILED, "import", file(text)).err();
        assertFalse(map.isEmpty());
        assertTrue(said.contains("it has written " + map.size() + " of 300"), said);
    }

    @Test
    void joinedFilesMustAgreeAndBeComplete() throws IOException {
        Map<String, String> map = collections.map("map", String.class, String.class);
        map.put("a", "1");
        String first = cluster.muster("collections", "export", "map");
        map.put("a", "2");
        String second = cluster.muster("collections", "export", "map");
        map.clear();

        String said =
                cluster.muster(MusterCli.USAGE, "import", file(first + second)).err();
        assertTrue(said.contains("line 5: line 2 gives [\"map\",\"a\"] another value"), said);
        said = cluster.muster(MusterCli.USAGE, "import", file(first.replaceAll("\\{\"end.*\n", "") + first))
                .err();
        assertTrue(said.contains("line 3: the export before this line lacks its last line"), said);
        assertEquals(Map.of(), Map.copyOf(map));
        cluster.muster("import", file(first + first));
        assertEquals(Map.of("a", "1"), Map.copyOf(map));
    }

    @Test
    void anInterruptedImportRefillsNoQueue() throws IOException {
        cluster.deploy(
                "n1",
                new Customers(),
                "muster.release",
                "off",
                TestNode.COLLECTIONS,
                "",
                "muster.management.allow-writes",
                "true",
                "muster.collections.max-bytes",
                "1MiB");
        cluster.awaitReady();
        var queue = cluster.on("n1").services.collections().queue("mail", String.class);
        String file = file(IntStream.range(0, 300)
                .mapToObj(i -> Json.write(
                        Map.of("collection", "mail", "positional", true, "key", i, "value", i + "x".repeat(10_000))))
                .collect(Collectors.joining("\n")));
        cluster.muster(MusterCli.FAILED, "import", file);
        int arrived = queue.size();
        assertTrue(arrived > 0);
        assertFalse(cluster.muster(MusterCli.FAILED, "import", file).err().contains("--refill"));
        while (queue.size() > 0) {
            queue.poll(Duration.ofMinutes(1)).orElseThrow().acknowledge();
        }

        assertTrue(cluster.muster(MusterCli.FAILED, "import", file).err().contains("may have consumed"));
        assertEquals(0, queue.size());
        cluster.muster(MusterCli.FAILED, "import", "--refill", file);
        assertEquals(arrived, queue.size());
    }

    @Test
    void aFinishedImportOfAQueueCanBeRepeatedOnPurpose() throws IOException {
        var queue = collections.queue("mail", String.class);
        String file = file("{\"collection\":\"mail\",\"positional\":true,\"key\":0,\"value\":\"a\"}");
        for (int run = 0; run < 2; run++) {
            cluster.muster("import", file);
            queue.poll(Duration.ofMinutes(1)).orElseThrow().acknowledge();
        }
        assertEquals(0, queue.size());
    }

    @Test
    void aListIsNotShortenedInSilenceForDeletedLines() throws IOException {
        List<String> list = collections.list("list", String.class);
        list.addAll(List.of("a", "b", "c"));
        List<String> lines = entries();
        String head = "{\"export\":{\"entries\":3}}\n";
        String end = "\n{\"end\":{\"entries\":3}}";
        String firstTwo = lines.get(0) + "\n" + lines.get(1);
        list.set(0, "z");
        String said = cluster.muster(MusterCli.USAGE, "import", "--overwrite", file(head + firstTwo + end))
                .err();
        assertTrue(said.contains("only some elements of collection list"), said);
        String file = file(head + firstTwo + end);
        said = cluster.muster(MusterCli.USAGE, "collections", "put", "list", "--overwrite", "--from", file)
                .err();
        assertTrue(said.contains("only some elements of collection list"), said);
        assertEquals(List.of("z", "b", "c"), List.copyOf(list));

        said = cluster.muster(0, "import", "--overwrite", file(firstTwo)).err();
        assertTrue(said.contains("collection list is longer"), said);
        assertEquals(List.of("a", "b"), List.copyOf(list));

        // Deleted lines do not matter if the list keeps its length.
        list.set(0, "z");
        cluster.muster("import", "--overwrite", file(head + firstTwo + end));
        assertEquals(List.of("a", "b"), List.copyOf(list));

        list.addAll(0, List.of("w", "x", "y", "z"));
        cluster.muster("import", "--overwrite", file(head + String.join("\n", lines) + end));
        assertEquals(List.of("a", "b", "c"), List.copyOf(list));
    }
}
