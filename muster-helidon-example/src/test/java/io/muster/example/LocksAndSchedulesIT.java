package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.proxy.Link;
import io.muster.testing.scale.Timeouts;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks, the singleton and the schedules on three processes, under one fault after another. */
@Tag("deep")
class LocksAndSchedulesIT {
    private static final Duration TIMEOUT = Timeouts.seconds(90);

    @TempDir
    Path directory;

    private final Set<String> paused = new TreeSet<>();
    private final Map<Long, JsonObject> latest = new TreeMap<>();
    private long lastToken;

    @Test
    void keepTheirContractUnderFaults() throws IOException {
        try (TestSink sink = new TestSink();
                ProcessCluster cluster = ProcessCluster.start(
                        3, directory, ExampleNodes.command(sink.option(), "-Dmuster.lease.ttl=9s"))) {
            cluster.awaitReady();
            readersExcludeAWriter(cluster);
            List<Runnable> faults = List.of(
                    () -> killLeader(cluster),
                    () -> pauseHolder(cluster),
                    () -> cutOffHolder(cluster),
                    () -> stopSingleton(cluster, sink),
                    () -> killAll(cluster));
            for (Runnable fault : faults) {
                fault.run();
                cluster.awaitReady();
                long healed = System.currentTimeMillis();
                for (String name : List.of("pulse", "all", "latest")) {
                    Await.until(
                            name + " goes on",
                            TIMEOUT,
                            () -> sink.of(name).stream()
                                    .anyMatch(effect -> effect.status() == 200
                                            && (name.equals("pulse") ? effect.millis() : effect.value()) > healed));
                }
                records(cluster, "latest").forEach(record -> latest.put(number(record, "from"), record));
            }
            for (String lock : List.of("leader", "paused", "cut", "all-killed")) {
                Await.until(
                        lock + " is free",
                        TIMEOUT,
                        () -> cluster.node("n1").http().get("/locks/" + lock).code() == 404);
            }
            checkPulse(sink.of("pulse"));
            checkAll(sink.of("all"));
            checkLatest(sink.of("latest"));
        }
    }

    private static void readersExcludeAWriter(ProcessCluster cluster) {
        Map<String, String> tokens = new TreeMap<>();
        for (String node : List.of("n1", "n2")) {
            Answer answer = post(cluster.node(node), "index/acquire?read=true&waitMs=30000");
            assertEquals(200, answer.code(), answer::toString);
            tokens.put(node, answer.field("token"));
        }
        assertEquals(423, post(cluster.node("n3"), "index/acquire").code());
        tokens.forEach((node, token) -> assertEquals(
                200, post(cluster.node(node), "index/release?token=" + token).code()));
    }

    private static Answer post(NodeProcess node, String path) {
        return node.http().within(TIMEOUT).post("/locks/" + path, "text/plain", "", "");
    }

    private String acquire(NodeProcess node, String name) {
        Answer answer = post(node, name + "/acquire?waitMs=60000&holdMs=600000");
        assertEquals(200, answer.code(), answer::toString);
        long token = Long.parseLong(answer.field("token"));
        assertTrue(token > lastToken);
        lastToken = token;
        return Long.toString(token);
    }

    private static NodeProcess holder(ProcessCluster cluster) {
        Await.until(
                "a holder",
                TIMEOUT,
                () -> cluster.node("n1").http().get("/singletons/pulse").ok());
        return cluster.node(cluster.node("n1").http().get("/singletons/pulse").field("node"));
    }

    private void killLeader(ProcessCluster cluster) {
        acquireAndRelease(cluster.node("n1"));
        NodeProcess leader = cluster.node(cluster.node("n1")
                .http()
                .get("/muster/status?group=muster-locks")
                .field("leaderId"));
        List<NodeProcess> others = cluster.others(leader);
        String token = acquire(others.get(0), "leader");
        leader.kill();
        assertEquals(423, post(others.get(1), "leader/acquire?waitMs=12000").code());
        assertEquals(200, post(others.get(0), "leader/write?token=" + token).code());
        assertEquals(
                "true", post(others.get(0), "leader/release?token=" + token).field("released"));
        leader.start();
    }

    private void acquireAndRelease(NodeProcess node) {
        assertEquals(400, post(node, "a/acquire?waitMs=soon").code());
        assertEquals(400, post(node, "a/release").code());
        assertEquals(410, post(node, "a/release?token=1").code());
        assertEquals(404, node.http().get("/schedules/none/records").code());
        assertEquals(200, post(node, "a/acquire?waitMs=60000&holdMs=100").code());
        assertEquals(200, post(node, "a/release?token=" + acquire(node, "a")).code());
    }

    private void pauseHolder(ProcessCluster cluster) {
        NodeProcess holder = holder(cluster);
        NodeProcess next = cluster.others(holder).getFirst();
        String old = acquire(holder, "paused");
        paused.add(holder.id());
        holder.pause();
        String token = acquire(next, "paused");
        assertEquals(200, post(next, "paused/write?token=" + token).code());
        holder.resume();
        assertEquals(410, post(holder, "paused/write?token=" + old).code());
        assertEquals(
                409, post(holder, "paused/write?checked=false&token=" + old).code());
        assertEquals(200, post(next, "paused/release?token=" + token).code());
    }

    private void cutOffHolder(ProcessCluster cluster) {
        NodeProcess holder = holder(cluster);
        List<NodeProcess> others = cluster.others(holder);
        String old = acquire(holder, "cut");
        cluster.links()
                .between(
                        List.of(holder.id()),
                        others.stream().map(NodeProcess::id).toList())
                .forEach(Link::hold);
        String token = acquire(others.getFirst(), "cut");
        assertEquals(410, post(holder, "cut/write?token=" + old).code());
        cluster.links().pass();
        assertEquals(200, post(others.getFirst(), "cut/release?token=" + token).code());
    }

    private static void stopSingleton(ProcessCluster cluster, TestSink sink) {
        NodeProcess holder = holder(cluster);
        long token = Long.parseLong(holder.http().get("/singletons/pulse").field("token"));
        assertTrue(holder.stop(TIMEOUT));
        Await.until("a successor", TIMEOUT, () -> sink.of("pulse").getLast().token() > token);
        TestSink.Arrival last = sink.of("pulse").stream()
                .filter(effect -> effect.token() == token)
                .toList()
                .getLast();
        assertEquals(List.of("stop", 200), List.of(last.kind(), last.status()));
        holder.start();
    }

    private void killAll(ProcessCluster cluster) {
        acquire(cluster.node("n2"), "all-killed");
        cluster.nodes().forEach(NodeProcess::kill);
        cluster.nodes().forEach(NodeProcess::start);
    }

    private static List<JsonObject> records(ProcessCluster cluster, String name) {
        Answer answer = cluster.node("n3").http().get("/schedules/" + name + "/records");
        assertEquals(200, answer.code(), answer::toString);
        try (var reader = Json.createReader(new StringReader(answer.body()))) {
            return reader.readArray().getValuesAs(JsonObject.class);
        }
    }

    private static long number(JsonObject record, String name) {
        return record.getJsonNumber(name).longValue();
    }

    private void checkStale(List<TestSink.Arrival> effects) {
        List<TestSink.Arrival> stale =
                effects.stream().filter(effect -> effect.status() == 409).toList();
        assertTrue(
                stale.size() <= 1 && stale.stream().allMatch(effect -> paused.contains(effect.node())),
                stale::toString);
    }

    private void checkPulse(List<TestSink.Arrival> effects) {
        checkStale(effects);
        Map<Long, String> nodes = new HashMap<>();
        effects.forEach(
                effect -> assertEquals(nodes.computeIfAbsent(effect.token(), token -> effect.node()), effect.node()));
        assertTrue(nodes.size() >= 5, nodes::toString);
    }

    private void checkAll(List<TestSink.Arrival> effects) {
        checkStale(effects);
        List<TestSink.Arrival> taken =
                effects.stream().filter(effect -> effect.status() == 200).toList();
        for (int i = 1; i < taken.size(); i++) {
            TestSink.Arrival before = taken.get(i - 1);
            TestSink.Arrival run = taken.get(i);
            boolean again =
                    run.value() == before.value() && run.attempt() > before.attempt() && run.token() > before.token();
            assertTrue(
                    (again || run.value() == before.value() + 1000) && run.millis() >= run.value(),
                    run + " after " + before);
        }
    }

    private void checkLatest(List<TestSink.Arrival> effects) {
        checkStale(effects);
        long expected = latest.keySet().iterator().next();
        for (JsonObject record : latest.values()) {
            long from = number(record, "from");
            long to = number(record, "to");
            assertEquals(expected, from);
            expected = to + 1000;
            boolean arrived = effects.stream().anyMatch(effect -> effect.value() >= from && effect.value() <= to);
            assertFalse(arrived && record.getString("outcome").equals("SKIPPED"), record::toString);
        }
        assertTrue(latest.values().stream().anyMatch(record -> number(record, "count") > 1));
    }
}
