package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.AlreadyAppliedException;
import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterConfig;
import io.muster.SessionExpiredException;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.inspect.Erasure.Holder;
import io.muster.log.LogDevice;
import io.muster.service.backup.internal.ClusterErasure;
import io.muster.service.backup.internal.ClusterErasure.ErasureReport;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.JobOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import io.muster.testing.sim.SimDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches the simulated disks for deleted values after an erasure. */
@Tag("slow")
class ErasureTest {
    private static final Duration WAIT = Duration.ofSeconds(40);
    private static final String SUM = "sum";

    private final Map<String, Services> services = new TreeMap<>();
    private Supplier<CommandHandler> machine = () -> TypedStateMachine.of(new Echo());
    private String keyBytes = "64MiB";
    private SimNodes sim;

    /** Counts its commands, and returns each as its result. */
    static final class Echo implements StateMachine<String, String> {
        long count;

        @Override
        public String apply(String command, ApplyContext context) {
            count++;
            return command;
        }
    }

    private void start(long seed, boolean witness, Service... wanted) {
        Function<String, Map<String, String>> keys = id -> witness && id.equals("n3")
                ? Map.of("muster.shards", "1", "muster.role", "witness")
                : Map.of("muster.shards", "1", "muster.history.retention", id.equals("n2") ? "0s" : "1h");
        sim = SimNodes.builder(seed)
                .nodes(3)
                .properties(keys)
                .property("muster.idempotency.max-bytes", keyBytes)
                .property("muster.election-timeout", "1s")
                .property("muster.heartbeat-interval", "250ms")
                .groups(id -> {
                    Map<String, String> own = new TreeMap<>(keys.apply(id));
                    own.putAll(Map.of(
                            "muster.node.id", id, "muster.peers", "n1=127.0.0.1:1,n2=127.0.0.1:2,n3=127.0.0.1:3"));
                    services.put(
                            id,
                            Services.prepare(
                                    MusterConfig.read(own::get, own.keySet()).orThrow(), List.of(wanted)));
                    Map<String, CommandHandler> handlers = services.get(id).handlers();
                    handlers.put(SUM, machine.get());
                    return handlers;
                })
                .onStart(node -> services.get(node.id()).attach(node))
                .beforeStop(node -> services.get(node.id()).close())
                .start();
        sim.runFor(Duration.ofSeconds(5));
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private ReplicatedMap<String, String> map(String id) {
        return services.get(id).collections().map("people", String.class, String.class);
    }

    private ErasureReport erase() {
        return services.get("n1").unwrap(ClusterErasure.class).eraseAll(WAIT);
    }

    private SimDisk disk(String id) {
        return sim.world().node(sim.ids().indexOf(id)).disk();
    }

    private List<String> filesWith(String value, String... ids) {
        List<String> found = new ArrayList<>();
        for (String id : ids) {
            Stream.of("", "log/", "snap/", "history/")
                    .flatMap(directory ->
                            disk(id).list(directory.replace("/", "")).stream().map(directory::concat))
                    .forEach(name -> {
                        try (LogDevice.File file = disk(id).open(name)) {
                            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                            file.read(0, bytes);
                            if (new String(bytes.array(), StandardCharsets.ISO_8859_1).contains(value)) {
                                found.add(id + "/" + name);
                            }
                        }
                    });
        }
        return found;
    }

    private void storeAndDelete(String id, String value) {
        map(id).put("person", value);
        sim.node(id).administration().snapshot("muster-data", WAIT);
        sim.runFor(Duration.ofSeconds(2));
        assertEquals(value, map(id).remove("person"));
        assertFalse(filesWith(value, id).isEmpty());
    }

    private long count() {
        Group group = sim.node("n1").group(SUM);
        return group.read(Consistency.LINEARIZABLE, WAIT, () -> group.machine(Echo.class).count);
    }

    private void restartAll() {
        sim.ids().stream().filter(id -> !sim.isRunning(id)).forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(8));
    }

    static long[] seeds() {
        return SeedRange.of(6, 12).toArray();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anInterruptedErasureLosesNothingAndTheNextLeavesNothing(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(seed, seed % 3 == 0, Service.COLLECTIONS);
        List<CompletableFuture<String>> writes = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            String value = "forgotten-" + round;
            storeAndDelete("n" + random.nextInt(1, 3), value);
            String victim = "n" + random.nextInt(2, 4);
            CompletableFuture<ErasureReport> interrupted = eraseInBackground();
            // The files change once the write timeout has passed.
            load(writes, 29);
            disk(victim).crashAfter(random.nextInt(1, 120));
            while (!interrupted.isDone()) {
                load(writes, 1);
            }
            // The crash may not have come yet, and the future of a snapshot read reports it as a mere failure.
            if (sim.isRunning(victim)) {
                sim.crash(victim);
            }
            restartAll();
            CompletableFuture<ErasureReport> second = eraseInBackground();
            while (!second.isDone()) {
                load(writes, 1);
            }
            assertEquals(sim.ids(), second.join().erased(), second.join()::toString);
            writes.forEach(sim::await);
            assertEquals(List.of(), filesWith(value, "n1", "n2", "n3"));
            sim.ids().forEach(sim::crash);
            assertEquals(List.of(), filesWith(value, "n1", "n2", "n3"), "after a power loss");
            restartAll();
            assertEquals(writes.size(), count());
        }
        // The comparison of replicas cannot include a witness.
        if (seed % 3 == 0) {
            sim.stop("n3");
        }
        sim.converge();
    }

    private CompletableFuture<ErasureReport> eraseInBackground() {
        return CompletableFuture.supplyAsync(
                this::erase, task -> sim.node("n1").host().start("operator", task));
    }

    private void load(List<CompletableFuture<String>> writes, int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(writes.size() < 2000, "the run does not end");
            writes.add(sim.node("n1").group(SUM).writeAsync("load", WAIT));
            sim.runFor(Duration.ofMillis(100));
        }
    }

    @Test
    void aReceiptHoldsNeitherKeyNorResultAndOutlastsAnErasure() {
        keyBytes = "16384";
        start(1, false);
        WriteOptions first = WriteOptions.of(WAIT).withIdempotencyKey("key-of-ada");
        Group group = sim.node("n1").group(SUM);
        group.writeAll(List.of("result-of-ada"), first);
        sim.jump(Duration.ofMinutes(11));
        sim.runFor(Duration.ofSeconds(5));
        assertFalse(filesWith("result-of-ada", "n1").isEmpty());
        int written = 1;
        while (erase().holders().stream().noneMatch(holder -> holder.what().startsWith("hashes of idempotency keys"))) {
            assertTrue(written < 200, "no result has shrunk");
            for (int i = 0; i < 10; i++) {
                group.writeAll(List.of("x".repeat(200)), WriteOptions.of(WAIT).withIdempotencyKey("k" + written++));
            }
        }
        assertEquals(List.of(), filesWith("-of-ada", "n1", "n2", "n3"));

        sim.ids().forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(5));
        Group restarted = sim.node("n1").group(SUM);
        assertThrows(AlreadyAppliedException.class, () -> restarted.writeAll(List.of("result-of-ada"), first));
        assertEquals(written, count());
    }

    @Test
    void noRetryRunsTwiceAndKeysAreNamedUntilTheyExpire() {
        start(1, false);
        Group group = sim.node("n1").group(SUM);
        WriteOptions unused = WriteOptions.of(WAIT).withCommandId(group.newCommand());
        WriteOptions byId = WriteOptions.of(WAIT).withCommandId(group.newCommand());
        WriteOptions byKey = WriteOptions.of(WAIT).withIdempotencyKey("order-1");
        group.writeAll(List.of("plain-result"), byId);
        group.writeAll(List.of("keyed-result"), byKey);

        Instant until = holder(erase(), "idempotency keys").until();

        assertEquals(
                23,
                Duration.between(sim.node("n1").host().clock().instant(), until).toHours());
        assertEquals(List.of(), filesWith("plain-result", "n1", "n2", "n3"));
        assertThrows(SessionExpiredException.class, () -> group.writeAll(List.of("plain-result"), byId));
        group.writeAll(List.of("keyed-result"), byKey);
        assertEquals(2, count());
        group.writeAll(List.of("late"), unused);
        assertEquals(3, count());
        sim.jump(Duration.ofHours(25));
        sim.runFor(Duration.ofSeconds(8));
        assertEquals(1, erase().holders().size());
        assertEquals(List.of(), filesWith("keyed-result", "n1", "n2", "n3"));
    }

    private static Holder holder(ErasureReport report, String what) {
        return report.holders().stream()
                .filter(each -> each.what().contains(what))
                .findFirst()
                .orElseThrow(() -> new AssertionError(report));
    }

    @Test
    void aWitnessKeepsWhatAnAbsentMemberLacks() {
        start(2, true, Service.COLLECTIONS);
        sim.stop("n2");
        sim.runFor(Duration.ofSeconds(5));
        storeAndDelete("n1", "forgotten");
        map("n1").put("other", "acknowledged");

        ErasureReport report = erase();

        assertEquals(List.of("n1"), report.erased(), report::toString);
        assertEquals("n2", holder(report, "all its files").member());
        assertEquals(List.of(), filesWith("forgotten", "n1"));
        sim.crash("n1");
        sim.restart("n2");
        sim.runFor(WAIT);
        assertEquals("acknowledged", map("n2").get("other"));
    }

    @Test
    void aSnapshotThatWasSentToAPeerIsErased() {
        start(3, false, Service.COLLECTIONS);
        sim.stop("n3");
        sim.runFor(Duration.ofSeconds(5));
        map("n1").put("person", "forgotten");
        erase();
        restartAll();
        map("n1").remove("person");

        assertEquals(sim.ids(), erase().erased());
        for (String id : sim.ids()) {
            disk(id).stop(SimDisk.Loss.ALL);
            sim.crash(id);
        }
        assertEquals(List.of(), filesWith("forgotten", "n1", "n2", "n3"));
    }

    @Test
    void anAbsentMemberKeepsOnlyItsOwnFiles() {
        start(4, false, Service.COLLECTIONS);
        storeAndDelete("n1", "forgotten");
        sim.ids().forEach(sim::crash);
        List.of("n1", "n2").forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(8));

        assertEquals(
                List.of("n3: all its files"),
                erase().holders().stream()
                        .filter(each -> each.failed())
                        .map(each -> each.member() + ": " + each.what())
                        .toList());
    }

    @Test
    void aFullDiskIsNamedAndHaltsNoNode() {
        start(5, false, Service.COLLECTIONS);
        storeAndDelete("n1", "forgotten");
        disk("n2").full(true);
        assertFalse(erase().erased().contains("n2"));
        assertFalse(erase().erased().contains("n2"));
        disk("n2").full(false);
        sim.runFor(Duration.ofSeconds(5));

        assertEquals(sim.ids(), erase().erased());
        assertEquals(List.of(), filesWith("forgotten", "n1", "n2", "n3"));
    }

    @Test
    void aTopicIsNamedWithItsRetention() {
        start(6, false, Service.TOPICS);
        services.get("n1").topics().durable("orders", String.class).publish("address");

        Instant until = holder(erase(), "durable topics").until();

        assertEquals(
                7,
                Duration.between(sim.node("n1").host().clock().instant(), until.plus(WAIT))
                        .toDays());
    }

    @Test
    void anEventThatWaitsForItsRelayIsNamed() {
        machine = EchoHandler::withStream;
        start(7, false, Service.TOPICS);
        assertFalse(erase().toString().contains("that wait"));
        sim.node("n1").group(SUM).call("x9".getBytes(StandardCharsets.UTF_8), WriteOptions.of(WAIT));

        assertFalse(holder(erase(), "events and jobs that wait in group sum").failed());
    }

    static final class Mailer {
        void send(String to) {
            if (to.equals("closed")) {
                throw new IllegalStateException("no such mailbox");
            }
        }
    }

    private long hoursOfClosedJobs() {
        Instant until = holder(erase(), "closed workflows and jobs").until();
        Instant now = sim.node("n1").host().clock().instant();
        return Duration.between(now, until).plusMinutes(30).toHours();
    }

    @Test
    void theReportedTimeCoversAFailedJob() {
        start(1, false, Service.WORKFLOWS);
        services.values().forEach(on -> on.jobs().register(new Mailer(), "send", JobOptions.DEFAULT));
        services.get("n1").jobs().enqueue(Mailer::send, "open");
        sim.runFor(Duration.ofSeconds(2));
        assertEquals(24, hoursOfClosedJobs());

        var failed = services.get("n1").jobs().enqueue(Mailer::send, "closed");
        sim.runFor(Duration.ofSeconds(2));
        assertEquals(14 * 24, hoursOfClosedJobs());
        failed.delete();
        sim.runFor(Duration.ofSeconds(2));
        assertEquals(24, hoursOfClosedJobs());
    }

    @Test
    void aClientCannotSendTheRequestsOfAnAdministrator() {
        sim = SimNodes.builder(1)
                .nodes(4)
                .founders(3)
                .groups(id -> Map.of(SUM, machine.get()))
                .properties(id -> id.equals("n4") ? Map.of("muster.role", "client") : Map.of())
                .start();
        sim.restart("n4");
        sim.runFor(Duration.ofSeconds(10));
        new ClusterErasure(sim.node("n1"), List::of).serve();
        new CopyResumption(sim.node("n1")).serve();
        byte[] timeout =
                ByteBuffer.allocate(Long.BYTES).putLong(WAIT.toMillis()).array();
        for (String topic : List.of("muster.erase", "muster.resume")) {
            var ofClient = sim.node("n4").requests().send("n1", topic, timeout, WAIT);
            var ofMember = sim.node("n2").requests().send("n1", topic, timeout, WAIT.multipliedBy(2));
            sim.runUntil("the answers", WAIT.multipliedBy(3), () -> ofClient.isDone() && ofMember.isDone());
            assertTrue(ofClient.exceptionNow().getMessage().contains("MUSTER-0654"), topic);
            assertFalse(ofMember.isCompletedExceptionally(), topic);
        }
    }
}
