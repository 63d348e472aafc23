package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Sensitive;
import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class DataRoutesTest {
    private static final Map<String, String> KEYS = Map.of(
            "muster.shards",
            "2",
            "muster.management.allow-writes",
            "true",
            "muster.management.allow-unmasked",
            "true",
            "muster.management.changes-per-minute",
            "100000");

    @AutoClose
    private ServiceCluster cluster;

    record Card(String owner, @Sensitive String number) {}

    record Seat(String row, int place) {}

    interface Wallet {
        @Rpc(persisted = true)
        void keep(String number);
    }

    record SavedWallet(EntityContext context) implements Wallet {
        @Override
        public void keep(String number) {
            context.save(new Card(context.state(Card.class).map(Card::owner).orElse("ada"), number));
        }
    }

    private static Entities<Wallet> register(Services services) {
        return services.entities()
                .register(EntityType.builder("wallet", Wallet.class, SavedWallet::new)
                        .build());
    }

    private ReplicatedCollections start(long seed, Map<String, String> keys) {
        cluster = new ServiceCluster(seed, keys, services -> {}, Service.COLLECTIONS);
        return cluster.on("n1").collections();
    }

    private AdminCalls admin(String node) {
        return new AdminCalls(new ManagementApi(cluster.on(node)));
    }

    private static List<String> entries(AdminCalls.Answer export) {
        List<String> lines = export.body().lines().toList();
        export.is(200, "{\"end\":{\"entries\":" + (lines.size() - 2) + ",");
        return lines.subList(1, lines.size() - 1);
    }

    private static String lines(List<String> lines) {
        return IntStream.range(0, lines.size())
                .mapToObj(i -> "\"" + (i + 1) + "\":" + lines.get(i))
                .collect(Collectors.joining(",", "{\"lines\":{", "}}"));
    }

    @Test
    void everyKindIsExportedFromOneMoment() {
        ReplicatedCollections all = start(1, KEYS);
        all.counter("c").add(7);
        all.queue("f", String.class).add("job");
        all.list("l", String.class).addAll(List.of("b", "a"));
        all.map("m", String.class, Long.class).put("", Long.MAX_VALUE);
        all.multimap("p", String.class, Integer.class).putAll("k", List.of(1, 2));
        all.priorityQueue("q", String.class, String.class).put("k", "v", 5);
        all.ref("r", String.class).set("two\nlines");
        all.set("s", String.class).add("x");
        all.latch("z").trySetCount(2);
        AdminCalls admin = admin("n2");
        admin.get("collections/entry?name=l&key=1").is(200, "\"value\":\"a\"");
        admin.get("collections/entry?name=p&key=k").is(200, "\"value\":2");
        admin.get("collections/entries?name=l&limit=1").is(200, "\"next\":1");
        admin.get("collections/entries?name=l&offset=9").is(200, "\"next\":0,\"entries\":[]");
        admin.get("collections/entries?name=typo").is(404, "[c, f, l,");
        ApiResponse captured = admin.open("POST", "export", "");
        all.delete("l");
        admin.get("collections/entries?name=l").is(404, "");
        assertEquals(
                List.of(
                        "{\"collection\":\"c\",\"value\":7}",
                        "{\"collection\":\"f\",\"positional\":true,\"key\":0,\"value\":\"job\"}",
                        "{\"collection\":\"l\",\"positional\":true,\"key\":0,\"value\":\"b\"}",
                        "{\"collection\":\"l\",\"positional\":true,\"key\":1,\"value\":\"a\"}",
                        "{\"collection\":\"m\",\"key\":\"\",\"value\":9223372036854775807}",
                        "{\"collection\":\"p\",\"key\":\"k\",\"value\":1}",
                        "{\"collection\":\"p\",\"key\":\"k\",\"value\":2}",
                        "{\"collection\":\"q\",\"key\":\"k\",\"value\":\"v\",\"priority\":5}",
                        "{\"collection\":\"r\",\"value\":\"two\\nlines\"}",
                        "{\"collection\":\"s\",\"key\":\"x\",\"value\":\"x\"}"),
                entries(AdminCalls.read(captured)));
    }

    @Test
    void maskedValuesAreNeitherShownNorWrittenBack() {
        ReplicatedMap<Seat, Card> cards = start(1, KEYS).map("cards", Seat.class, Card.class);
        cards.put(new Seat("A", 1), new Card("ada", "4111"));
        AdminCalls admin = admin("n1");
        admin.get("collections/entry?name=cards&key={\"row\":\"A\",\"place\":1}")
                .is(200, "\"number\":\"***\"");
        admin.post("import?idempotencyKey=a", lines(entries(admin.post("export", ""))))
                .is(400, "line 1: a part of this entry is masked");
        AdminCalls withoutClasses = admin("n2");
        withoutClasses.post("export", "").is(200, "\"notShown\":2");
        List<String> whole = entries(withoutClasses.post("export?unmasked", ""));
        cards.clear();
        admin.post("import?idempotencyKey=b", lines(whole)).is(400, "did not know its class");
        admin.post("import?idempotencyKey=c", lines(whole).replace(",\"inexact\":\"untyped\"", ""))
                .is(200, "\"outcomes\":\"A\"");
        assertEquals(new Card("ada", "4111"), cards.get(new Seat("A", 1)));
    }

    @Test
    void writesAndUnmaskedExportsAreOffByDefault() {
        ReplicatedMap<String, Long> map = start(1, Map.of()).map("m", String.class, Long.class);
        map.put("a", 1L);
        AdminCalls admin = admin("n1");
        for (String route :
                List.of("collections/put?name=m", "collections/remove?name=m", "beans/call?bean=B&method=m")) {
            admin.post(route + "&idempotencyKey=a", "{\"input\":{\"key\":\"a\",\"value\":2}}")
                    .is(403, "allow-writes=true");
        }
        admin.post("export?unmasked", "").is(403, "allow-unmasked=true");
        admin.post("export", "").is(200, "\"value\":1");
    }

    @Test
    void puttingBackKeepsLaterWritesAndDeadlines() {
        ReplicatedMap<String, Long> map = start(1, KEYS).map("m", String.class, Long.class);
        map.putAll(Map.of("lost", 1L, "newer", 1L));
        map.put("short", 1L, Duration.ofSeconds(5));
        map.put("long", 1L, Duration.ofSeconds(20));
        AdminCalls admin = admin("n1");
        String saved = lines(entries(admin.post("export?collection=m", "")));
        map.clear();
        map.put("newer", 2L);
        cluster.sim().runFor(Duration.ofSeconds(10));
        admin.post("import?idempotencyKey=a", saved).is(200, "\"failure\":null");
        admin.post(
                        "collections/put?name=m&idempotencyKey=b",
                        "{\"input\":{\"key\":\"short\",\"value\":1,\"expiresAt\":\"1970-01-01T00:00:01Z\"}}")
                .is(200, "\"done\":0");
        admin.post("collections/put?name=m&ifAbsent&idempotencyKey=c", "{\"input\":{\"key\":\"newer\",\"value\":1}}")
                .is(200, "\"done\":0");
        assertEquals(Map.of("lost", 1L, "newer", 2L, "long", 1L), Map.copyOf(map));
        cluster.sim().runFor(Duration.ofSeconds(11));
        assertEquals(Map.of("lost", 1L, "newer", 2L), Map.copyOf(map));
    }

    @Test
    void aRepeatedOrWrongRequestChangesNothing() {
        ReplicatedMap<String, Long> map = start(1, KEYS).map("m", String.class, Long.class);
        map.putAll(Map.of("a", 1L, "ab", 1L));
        AdminCalls admin = admin("n1");
        String remove = "collections/remove?name=m&idempotencyKey=a";
        admin.post(remove, "{\"input\":{\"key\":\"a\"}}").is(200, "\"done\":1");
        assertNull(map.put("a", 2L));
        admin("n2").post(remove, "{\"input\":{\"key\":\"a\"}}").is(200, "\"done\":1");
        String put = "collections/put?name=m&idempotencyKey=b";
        admin.post(
                        "import?overwrite&idempotencyKey=b",
                        lines(List.of(
                                "{\"collection\":\"m\",\"key\":\"a\",\"value\":3}",
                                "{\"collection\":\"m\",\"key\":\"b\",\"value\":\"x\"}")))
                .is(400, "line 2: value: expected a whole number");
        admin.post(put, "{\"input\":{\"key\":\"a\"}}").is(400, "value is missing");
        admin.post(put + "&dryRun", "{\"input\":{\"key\":\"a\",\"value\":3}}").is(200, "\"done\":0");
        assertEquals(Map.of("a", 2L, "ab", 1L), Map.copyOf(map));
    }

    @Test
    void everyNodeExportsTheEntitiesOfShardsThatItDoesNotHold() {
        Map<String, String> keys = new TreeMap<>(KEYS);
        keys.putAll(Map.of("muster.shards", "1", "muster.placement.enabled", "true"));
        Map<String, Services> nodes = new TreeMap<>();
        Map<String, Entities<Wallet>> wallets = new TreeMap<>();
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(4)
                .properties(id -> keys)
                .groups(id -> {
                    nodes.put(
                            id,
                            Services.prepare(
                                    MusterConfig.read(keys::get, keys.keySet()).orThrow(), List.of(Service.ENTITIES)));
                    Map<String, CommandHandler> handlers =
                            new LinkedHashMap<>(Map.of(MusterNode.DEFAULT_GROUP, CommandHandler.NONE));
                    handlers.putAll(nodes.get(id).handlers());
                    return handlers;
                })
                .onStart(node -> {
                    nodes.get(node.id()).attach(node);
                    wallets.put(node.id(), register(nodes.get(node.id())));
                })
                .start()) {
            sim.runFor(Duration.ofSeconds(60));
            IntStream.range(0, 25).forEach(i -> wallets.get("n1").get("w" + i).keep("4".repeat(100_000)));
            assertTrue(nodes.values().stream()
                    .map(Services::node)
                    .anyMatch(node -> !node.group(nodes.get("n1")
                                    .handlers()
                                    .keySet()
                                    .iterator()
                                    .next())
                            .isLocal()));
            for (Services services : nodes.values()) {
                AdminCalls admin = new AdminCalls(new ManagementApi(services));
                List<String> lines = entries(admin.post("export", ""));
                assertEquals(
                        List.of(25, 25), List.of(lines.size(), Set.copyOf(lines).size()));
                assertTrue(lines.stream().allMatch(line -> line.contains("ada") && line.contains("***")));
                admin.get("entities/state?type=wallet&id=w7").is(200, "ada");
                admin.post("export?entity=wallet&unmasked", "").is(200, "4444");
            }
        }
    }

    static long[] seeds() {
        return SeedRange.of(3, 30).toArray();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void correctionsThatAreRepeatedAcrossFaultsMatchAModel(long seed) {
        start(seed, KEYS).map("m", Integer.class, Integer.class).put(-1, 0);
        SplittableRandom random = new SplittableRandom(seed);
        Map<Integer, Integer> model = new TreeMap<>(Map.of(-1, 0));
        List<Consumer<String>> earlier = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            int key = random.nextInt(3);
            String route = List.of("remove?", "put?", "put?ifAbsent&").get(random.nextInt(3));
            String target = "collections/" + route + "name=m&idempotencyKey=" + round;
            String body = Json.write(Map.of("input", Map.of("key", key, "value", round)));
            switch (route) {
                case "remove?" -> model.remove(key);
                case "put?" -> model.put(key, round);
                default -> model.putIfAbsent(key, round);
            }
            var _ = cluster.fork("n1", () -> admin("n1").post(target, body));
            cluster.sim().runFor(Duration.ofMillis(random.nextInt(10)));
            cluster.strike(random);
            cluster.sim().runFor(Duration.ofSeconds(5));
            earlier.add(node -> admin(node).post(target, body).is(200, ""));
            earlier.getLast().accept("n2");
            earlier.get(random.nextInt(earlier.size())).accept("n3");
            assertEquals(
                    model.entrySet().stream()
                            .map(entry -> "{\"collection\":\"m\",\"key\":%d,\"value\":%d}"
                                    .formatted(entry.getKey(), entry.getValue()))
                            .collect(Collectors.toSet()),
                    Set.copyOf(entries(admin("n1").post("export", ""))));
        }
    }

    interface Other {
        record Card(String owner, String number) {}
    }

    @Test
    void theClassOfAnotherCollectionIsNotGuessed() {
        start(1, KEYS).map("cards", String.class, Card.class).put("a", new Card("ada", "4111"));
        cluster.on("n2").collections().map("others", String.class, Other.Card.class);
        admin("n2").post("export?collection=cards", "").is(200, "\"value\":\"(not shown)\",\"partial\":true");
    }
}
