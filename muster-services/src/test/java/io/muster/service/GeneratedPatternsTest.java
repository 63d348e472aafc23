package io.muster.service;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.scale.SeedRange;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the patterns of the manual with many callers, while random other calls of the same type use other keys. None of
 * those may change what a pattern does.
 */
@Tag("slow")
class GeneratedPatternsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final StartOptions REFRESH = StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE);
    private static final int CALLERS = Boolean.getBoolean("muster.deep") ? 600 : 60;

    /** The calls of a map that concern all keys, and that the manual lists as invalidations. */
    private static final Set<String> OF_ALL_KEYS = Set.of("clear");

    private final Map<String, Integer> runs = new TreeMap<>();
    private final List<CompletableFuture<?>> calls = new ArrayList<>();
    private ServiceCluster cluster;
    private Random random;
    private int version = 1;
    private int changed;
    private int indexed;

    /** A call on a target, with a key that no pattern uses. */
    private interface Call<T> {
        Object on(T target, String key) throws Exception;
    }

    private interface Caller {
        void call(Services on, String key) throws Exception;
    }

    final class Work {
        private final Services on;

        Work(Services on) {
            this.on = on;
        }

        void index(String shop) {
            int seen = changed;
            sleep(on, random.nextInt(3) == 0 ? random.nextInt(100) : 0);
            indexed = shop.equals("catalog") ? Math.max(indexed, seen) : indexed;
        }

        void charge(String order) {
            if (!order.isEmpty()) {
                throw new IllegalStateException("declined");
            }
        }

        void remind(String order) {
            runs.merge(order, 1, Integer::sum);
        }
    }

    /** Waits for a mail address, unless its input is one. It fails on one without a domain. */
    record Invitation() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            String address = input.isEmpty() ? wf.receive("address", String.class) : input;
            String domain = address.split("@", -1)[1];
            wf.sleep(ofSeconds(20));
            return domain;
        }
    }

    static long[] seeds() {
        return SeedRange.of(1, 10).toArray();
    }

    private void start(long seed, Service service) {
        random = new Random(seed);
        cluster = new ServiceCluster(
                seed,
                Map.of("muster.shards", "2"),
                on -> {
                    if (service == Service.WORKFLOWS) {
                        Work work = new Work(on);
                        JobOptions once = JobOptions.DEFAULT.withAttempts(ActivityOptions.DEFAULT.withRetries(0));
                        on.jobs().register(work, "index", JobOptions.DEFAULT);
                        on.jobs().register(work, "remind", JobOptions.DEFAULT.withName("remind"));
                        on.jobs().register(work, "charge", once.withOnFailure("remind"));
                        on.workflowRegistry()
                                .register(
                                        Invitation.class,
                                        WorkflowOptions.named("invitation").withVersion(version),
                                        Invitation::new);
                    }
                },
                service);
        cluster.sim().runFor(ofSeconds(5));
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static void sleep(Services on, int millis) {
        assertDoesNotThrow(() -> on.node().host().sleep(ofMillis(millis)));
    }

    private void fork(String key, Caller caller) {
        String node = "n" + (1 + random.nextInt(3));
        calls.add(cluster.fork(node, () -> {
            caller.call(cluster.on(node), key);
            return key;
        }));
    }

    /** Starts the callers of a pattern at random times, each beside one other call, and waits for all. */
    private <T> void run(Caller pattern, Function<Services, T> target, SortedMap<String, Call<T>> others) {
        List<Call<T>> choices = List.copyOf(others.values());
        for (int caller = 0; caller < CALLERS; caller++) {
            fork("key" + caller, pattern);
            Call<T> other = choices.get(caller < choices.size() ? caller : random.nextInt(choices.size()));
            fork("other" + random.nextInt(CALLERS), (on, key) -> other.on(target.apply(on), key));
            cluster.sim().runFor(ofMillis(random.nextInt(30)));
        }
        cluster.sim()
                .runUntil(
                        "all calls", Duration.ofMinutes(2), () -> calls.stream().allMatch(CompletableFuture::isDone));
        calls.forEach(CompletableFuture::join);
    }

    private static <T> Call<T> action(Consumer<T> action) {
        return (target, key) -> {
            action.accept(target);
            return key;
        };
    }

    private static SortedMap<String, Call<ReplicatedMap<String, Long>>> mapCalls() {
        SortedMap<String, Call<ReplicatedMap<String, Long>>> all = new TreeMap<>();
        all.put("put", (map, key) -> map.put(key, -1L));
        all.put("put with an expiry", (map, key) -> map.put(key, -1L, ofMillis(50)));
        all.put("putIfAbsent", (map, key) -> map.putIfAbsent(key, -1L));
        all.put(
                "putAll",
                (map, key) -> action((ReplicatedMap<String, Long> it) -> it.putAll(Map.of(key, -1L)))
                        .on(map, key));
        all.put("get", (map, key) -> map.get(key, _ -> -1L, HOUR));
        all.put("getOrDefault", (map, key) -> map.getOrDefault(key, 0L));
        all.put("remove", (map, key) -> map.remove(key));
        all.put("replace", (map, key) -> map.replace(key, -1L));
        all.put("replaceAll", action(map -> map.replaceAll((_, value) -> value)));
        all.put("compute", (map, key) -> map.compute(key, (_, _) -> null));
        all.put("computeIfAbsent", (map, key) -> map.computeIfAbsent(key, _ -> null));
        all.put("computeIfPresent", (map, key) -> map.computeIfPresent(key, (_, _) -> null));
        all.put("merge", (map, key) -> map.merge(key, -1L, Long::min, HOUR));
        all.put("increment", (map, key) -> map.increment(key, -1, HOUR));
        all.put("containsKey", (map, key) -> map.containsKey(key));
        all.put("containsValue", (map, _) -> map.containsValue(-1L));
        all.put("size", (map, _) -> map.size());
        all.put("isEmpty", (map, _) -> map.isEmpty());
        all.put("forEach", action(map -> map.forEach((_, value) -> assertNotEquals(0, value))));
        all.put("keySet", (map, key) -> map.keySet().remove(key));
        all.put("entrySet", (map, key) -> map.entrySet().remove(Map.entry(key, -1L)));
        all.put("values", (map, _) -> map.values().removeIf(value -> value < 0));
        all.put("values, remove", (map, _) -> map.values().remove(-1L));
        all.put("values, removeAll", (map, _) -> map.values().removeAll(List.of(-1L)));
        all.put("watch", (map, key) -> map.watch(key, _ -> {}));
        all.put("bounded", (map, key) -> map.bounded(10 * CALLERS).put(key, -1L));
        return all;
    }

    private static SortedMap<String, Call<JobType<String>>> jobCalls() {
        SortedMap<String, Call<JobType<String>>> all = new TreeMap<>();
        all.put("name", (job, _) -> job.name());
        all.put("enqueue", (job, key) -> job.enqueue(key));
        all.put(
                "enqueue, as a refresh",
                (job, key) -> job.enqueue("r" + key, "shop", REFRESH).await(HOUR));
        all.put("enqueueAll", (job, key) -> job.enqueueAll(List.of(key, key + "a", key + "b")));
        all.put("reschedule", (job, key) -> job.reschedule(key, "shop", StartOptions.DEFAULT.withDelay(ofSeconds(1))));
        all.put("handle", (job, _) -> job.handle("catalog").find());
        all.put("cancel", (job, key) -> job.cancel(key));
        return all;
    }

    private static Set<String> methodsOf(Class<?>... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .map(Method::getName)
                .filter(name -> !Set.of("equals", "hashCode").contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void everyMethodOfTheTypesTakesPart() {
        Set<String> missing = methodsOf(ReplicatedMap.class, Map.class);
        missing.removeAll(mapCalls().keySet());
        assertEquals(OF_ALL_KEYS, missing);
        assertTrue(jobCalls().keySet().containsAll(methodsOf(JobType.class)));
    }

    private static ReplicatedMap<String, Long> map(Services on) {
        return on.collections().map("sessions", String.class, Long.class);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachFunctionOfAMapRunsOnceAndNoCountIsLost(long seed) {
        start(seed, Service.COLLECTIONS);
        Caller pattern = (on, key) -> {
            Function<String, Long> loader = _ -> {
                sleep(on, random.nextInt(1500));
                return (long) runs.merge(key, 1, Integer::sum);
            };
            assertEquals(
                    1, random.nextBoolean() ? map(on).computeIfAbsent(key, loader) : map(on).get(key, loader, HOUR));
            map(on).increment("count", 1, HOUR);
        };
        run(pattern, GeneratedPatternsTest::map, mapCalls());
        assertEquals(Set.of(1), Set.copyOf(runs.values()));
        assertEquals(CALLERS, map(cluster.on("n1")).get("count"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachRefreshIsJoinedAndEachFailureHasOneJob(long seed) {
        start(seed, Service.WORKFLOWS);
        Caller pattern = (on, key) -> {
            int own = ++changed;
            WorkflowHandle<Void> refresh = on.jobs().of(Work::index).enqueue("catalog", "catalog", REFRESH);
            sleep(on, random.nextBoolean() ? 0 : random.nextInt(500));
            refresh.join(ofSeconds(30));
            assertTrue(indexed >= own, "the join has returned before its run");
            for (int repetition = 0; repetition < 2; repetition++) {
                KeyedFixture.keyed(key, () -> on.jobs().of(Work::charge).enqueue(key));
            }
        };
        run(pattern, on -> on.jobs().of(Work::index), jobCalls());
        cluster.sim().runFor(ofSeconds(10));
        assertEquals(CALLERS, runs.size());
        assertEquals(Set.of(1), Set.copyOf(runs.values()));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void badInputsKeepNoNodeOfARolloutUnready(long seed) {
        start(seed, Service.WORKFLOWS);
        Workflows first = cluster.on("n1").workflows();
        Map<String, WorkflowState> expected = new TreeMap<>();
        List<Runnable> signals = new ArrayList<>();
        for (int execution = 0; execution < CALLERS; execution++) {
            String key = "key" + execution;
            boolean bad = random.nextInt(4) == 0;
            String address = bad ? "bob" : "ann@example.org";
            boolean waits = random.nextBoolean();
            first.start(
                    Invitation.class,
                    key,
                    waits ? "" : address,
                    StartOptions.DEFAULT.withDelay(ofMillis(waits ? 0 : random.nextInt(40_000))));
            if (waits) {
                signals.add(() -> cluster.on("n3")
                        .workflows()
                        .handle(Invitation.class, key)
                        .signal("address", address));
            }
            expected.put(key, bad ? WorkflowState.PARKED : WorkflowState.COMPLETED);
        }
        version = 2;
        // The signals arrive while no node has verified the new code.
        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        signals.forEach(signal -> calls.add(cluster.fork("n3", Executors.callable(signal))));
        cluster.sim().runFor(ofSeconds(15));
        cluster.sim()
                .ids()
                .forEach(id -> assertEquals(
                        Optional.empty(), cluster.on(id).workflows().unready()));
        cluster.sim().runFor(ofSeconds(60));
        expected.forEach((key, state) -> assertEquals(
                state,
                cluster.on("n2")
                        .workflows()
                        .handle(Invitation.class, key)
                        .describe()
                        .state(),
                key));
    }
}
