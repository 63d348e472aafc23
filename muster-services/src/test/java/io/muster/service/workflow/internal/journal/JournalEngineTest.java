package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.WorkflowEngineContract;
import io.muster.spi.CommandHandler;
import io.muster.testing.scale.SeedRange;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on the built-in engine, and what that engine promises under crashes, new code and limits. */
@Tag("slow")
class JournalEngineTest extends WorkflowEngineContract {
    private final Map<String, String> properties = new TreeMap<>(Map.of("muster.shards", "2"));
    private final List<WorkflowParked> parked = new CopyOnWriteArrayList<>();
    private ServiceCluster cluster;
    private long seed = 1;
    private int version = 1;
    private UnaryOperator<CommandHandler> decorator = UnaryOperator.identity();

    @Override
    protected Workflows open() {
        // They would keep the clusters of earlier seeds on the heap.
        registries.clear();
        cluster = new ServiceCluster(
                seed,
                properties,
                decorator,
                services -> {
                    register(
                            services.workflowRegistry(),
                            version,
                            services.node().host());
                    services.workflowRegistry().onParked(parked::add);
                },
                Service.WORKFLOWS);
        pass(Duration.ofSeconds(4));
        return cluster.on("n1").workflows();
    }

    @Override
    protected void pass(Duration time) {
        cluster.sim().runFor(time);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
        cluster = null;
        workflows = null;
    }

    private WorkflowHandle<String> handle(String key) {
        workflows = cluster.on(cluster.other()).workflows();
        return workflows.handle(Scripted.class, key);
    }

    private void restartAll() {
        cluster.sim().ids().stream().filter(cluster.sim()::isRunning).toList().forEach(cluster.sim()::crash);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(Duration.ofSeconds(5));
        workflows = cluster.on("n1").workflows();
    }

    private long metric(String name) {
        return cluster.on("n1").node().metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(name))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** One letter is one step, with a signal before the step at which the test stops it. */
    private static Script steps(String letters) {
        return (wf, work) -> {
            for (int letter : letters.chars().toArray()) {
                var _ = letter == 'a' ? work.a("a") : letter == 'b' ? work.b("b") : wf.receive("go", String.class);
            }
            return "done";
        };
    }

    @Test
    void changedCodeIsFoundByVerifyAndParkedWithoutAnEffect() throws Exception {
        Map<String, List<String>> changes = new TreeMap<>(Map.of(
                "-ab", List.of("b-ab", "ab"),
                "a-b", List.of("ba-b", "ab-b", "-b", "b-a"),
                "ab-", List.of("aab-", "a-", "ba-", "a")));
        changes.forEach((old, all) -> all.forEach(next -> start(old + ">" + next, steps(old))));
        pass(Duration.ofSeconds(3));
        assertEquals(List.of(), workflows.verify());
        int before = effects.size();
        List<String> all = List.copyOf(scripts.keySet());
        all.forEach(key -> scripts.put(key, steps(key.split(">", -1)[1])));
        assertEquals(all.size(), workflows.verify().size());
        all.forEach(key -> handle(key).signal("go", ""));
        all.forEach(key -> reach(handle(key), WorkflowState.PARKED));
        assertEquals(
                "slot 0 records activity 'Work.a', but the code calls activity 'Work.b'",
                handle("ab->ba-").describe().failure());
        assertEquals(
                "slot 1 records activity 'Work.b', but the code has ended",
                handle("ab->a").describe().failure());
        assertEquals(before, effects.size());
        assertEquals(all.size(), parked.size());
        assertEquals(all.size(), metric("muster_workflows{state=\"parked\"}"));
        for (String key : all) {
            scripts.put(key, steps(key.split(">", -1)[0]));
            handle(key).resume();
            assertEquals("done", handle(key).join(LIMIT));
        }
        assertEquals(2 * all.size(), effects.size());
    }

    @Test
    void anUnfinishedActivityDoesNotStartAgainBeforeTheStepsAfterItHaveMatched() {
        // Otherwise the changed code would not be admitted.
        properties.put("muster.preset", "development");
        start("k", (wf, work) -> {
            wf.start(() -> work.slow("old", 600_000));
            return wf.receive("go", String.class);
        });
        pass(SECOND);
        assertEquals(1, handle("k").history().size());
        scripts.put("k", (wf, work) -> {
            wf.start(() -> work.a("new"));
            wf.sleep(SECOND);
            return "done";
        });
        restartAll();

        reach(handle("k"), WorkflowState.PARKED);
        assertFalse(effects.contains("new"), effects::toString);
    }

    @Test
    void aMismatchKeepsANewNodeUnreadyAndAVersionAvoidsIt() throws Exception {
        start("k", steps("a-"));
        pass(Duration.ofSeconds(3));
        assertEquals(Optional.empty(), workflows.unready());
        version = 2;
        scripts.put("k", steps("ba-"));
        restartAll();
        handle("k").signal("go", "");
        pass(Duration.ofSeconds(3));
        assertTrue(workflows.unready().orElseThrow().contains("script/k: slot 0 records"));
        assertTrue(handle("k").describe().waitingFor().contains("has not verified"));
        scripts.put("k", (wf, work) -> steps(wf.version() >= 2 ? "ba-" : "a-").run(wf, work));
        assertEquals("done", handle("k").join(LIMIT));
        assertEquals(Optional.empty(), workflows.unready());

        workflows.start(Scripted.class, "new", "k");
        pass(SECOND);
        version = 1;
        restartAll();
        handle("new").signal("go", "");
        pass(Duration.ofSeconds(3));
        assertTrue(handle("new").describe().waitingFor().contains("has an older one"));
        version = 2;
        restartAll();
        assertEquals("done", handle("new").join(LIMIT));
        assertEquals(List.of("a", "b", "a"), effects);
    }

    @Test
    void codeThatFailsBeyondItsJournalKeepsNoNodeUnready() throws Exception {
        scripts.put("k", (_, _) -> {
            throw new IllegalStateException("a bad input");
        });
        workflows = open();
        workflows.start(Scripted.class, "k", "k", StartOptions.DEFAULT.withDelay(Duration.ofMinutes(1)));
        version = 2;
        restartAll();
        cluster.sim()
                .ids()
                .forEach(id -> assertEquals(
                        Optional.empty(), cluster.on(id).workflows().unready()));
        assertTrue(workflows.verify().getFirst().difference().contains("a bad input"));
        pass(Duration.ofMinutes(1));
        assertEquals(WorkflowState.PARKED, handle("k").describe().state());
    }

    private static String saga(WorkflowContext wf, Work work) throws Exception {
        wf.compensate(() -> work.slow("-1", 40));
        work.slow("1", 40);
        wf.compensate(() -> work.slow("-2", 40));
        work.flaky(1);
        work.slow("2", 40);
        wf.sleep(Duration.ofMillis(200));
        wf.compensate(() -> work.slow("-3", 40));
        wf.child(Scripted.class, "child").join();
        work.slow("3", 40);
        return "done";
    }

    /** Strikes at moments spread over the whole run: before, in and after each step, back-off and compensation. */
    @Test
    void aCrashAndACancellationAtAnyMomentLeaveNoEffectWithoutItsUndoing() throws Exception {
        scripts.put("child", (wf, work) -> "child");
        Set<WorkflowState> ends = new TreeSet<>();
        for (long each : SeedRange.of(6, 120).toArray()) {
            seed = each;
            SplittableRandom random = new SplittableRandom(each);
            effects.clear();
            keys.clear();
            start("k", JournalEngineTest::saga);
            int moment = random.nextInt(600);
            pass(Duration.ofMillis(moment < 100 ? moment : 900 + moment));
            boolean cancel = each % 3 != 0 && !handle("k").describe().state().closed();
            if (cancel) {
                try {
                    handle("k").cancel();
                } catch (ServiceException closedMeanwhile) {
                    assertEquals("MUSTER-0882", closedMeanwhile.code());
                }
                pass(Duration.ofMillis(random.nextInt(100)));
            }
            if (each % 2 == 0) {
                restartAll();
            } else {
                cluster.strike(random);
                pass(Duration.ofSeconds(4));
            }
            WorkflowInfo end = handle("k").await(LIMIT);
            ends.add(end.state());
            List<String> folded = effects.stream()
                    .filter(effect -> !effect.startsWith("try"))
                    .distinct()
                    .toList();
            String story = "seed " + each + ": " + effects + " " + end;
            assertTrue(
                    String.join(" ", folded)
                            .matches(
                                    end.state() == WorkflowState.COMPLETED
                                            ? "1 2 3"
                                            : "-1|1 (-2 )?-1|1 2 -2 -1|1 2 (3 )?-3 -2 -1"),
                    story);
            assertEquals(
                    cancel && end.state() != WorkflowState.COMPLETED, end.state() == WorkflowState.CANCELLED, story);
            assertTrue(effects.stream().noneMatch("try3"::equals), story);
            assertTrue(workflows.list(WorkflowQuery.ALL).executions().size() <= 2, story);
            pass(SECOND);
            cluster.sim().converge();
            close();
        }
        assertEquals(Set.of(WorkflowState.COMPLETED, WorkflowState.CANCELLED), ends);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    @Test
    void withoutAnyNoticeEveryKindOfWaitEnds() throws Exception {
        List<Object> dropped = new CopyOnWriteArrayList<>();
        UnaryOperator<ApplyContext> silent = context -> proxy(
                ApplyContext.class,
                (self, method, values) ->
                        method.getName().equals("publish") ? dropped.add(values[0]) : method.invoke(context, values));
        decorator = handler -> proxy(CommandHandler.class, (self, method, values) -> {
            if (method.getName().equals("apply")) {
                values[1] = silent.apply((ApplyContext) values[1]);
            }
            return method.invoke(handler, values);
        });
        scripts.put("child", (wf, work) -> work.a("child"));
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("undone"));
            work.flaky(1);
            wf.sleep(Duration.ofSeconds(3));
            IntStream.range(0, 4).forEach(i -> wf.child(Scripted.class, "child").join());
            work.a(wf.receive("go", String.class));
            return wf.receive("never", String.class);
        });
        pass(Duration.ofSeconds(30));
        run.signal("go", "signal");
        pass(Duration.ofSeconds(5));
        run.cancel();
        assertEquals(WorkflowState.CANCELLED, run.await(LIMIT).state());
        assertEquals(List.of("try1", "try2", "child", "child", "child", "child", "signal", "undone"), effects);
        assertTrue(
                dropped.stream().anyMatch(notice -> notice.toString().equals("POSTED")),
                "no child was in the other shard");
    }

    @Test
    void swallowingTheErrorOfASuspensionChangesNoJournal() throws Exception {
        var run = start("k", (wf, work) -> {
            try {
                wf.sleep(Duration.ofDays(3));
            } catch (Throwable swallowed) {
                try {
                    work.a("in catch");
                } catch (Throwable again) {
                    return "early";
                }
            }
            return work.a("end");
        });
        pass(Duration.ofSeconds(5));
        assertTrue(run.describe().waitingFor().startsWith("timer until"));
        restartAll();
        cluster.sim().jump(Duration.ofDays(3));
        pass(Duration.ofSeconds(5));
        assertEquals("end", handle("k").join(LIMIT));
        assertEquals(List.of("end"), effects);
    }

    @Test
    void aRunThatEndsItsNodeIsSetAsideAndOthersGoOn() throws Exception {
        start("poison", (wf, work) -> {
            work.slow("never", 3900);
            return "";
        });
        start("other", steps("a-b"));
        for (int i = 0; i < 12 && parked.isEmpty(); i++) {
            cluster.sim().ids().forEach(cluster.sim()::crash);
            cluster.sim().ids().forEach(cluster.sim()::restart);
            cluster.sim()
                    .runUntil(
                            "the run is taken up",
                            LIMIT,
                            () -> !parked.isEmpty()
                                    || cluster.sim().ids().stream()
                                            .anyMatch(id -> cluster.on(id)
                                                            .node()
                                                            .metrics()
                                                            .get("muster_activities_running")
                                                    > 0));
            pass(Duration.ofMillis(500));
        }
        pass(Duration.ofSeconds(4));
        assertTrue(reach(handle("poison"), WorkflowState.PARKED).failure().contains("6 nodes in a row"));
        handle("other").signal("go", "");
        assertEquals("done", handle("other").join(LIMIT));
    }

    @Test
    void aFullShardDropsClosedJournalsRefusesNewWorkAndEmptiesAfterRetention() throws Exception {
        properties.putAll(Map.of("muster.shards", "1", "muster.shard.max-bytes", "2MiB"));
        var first = start("first", (wf, work) -> work.a("x".repeat(200_000)).substring(0, 1));
        first.join(LIMIT);
        var endless = start("endless", (wf, work) -> {
            while (true) {
                work.a("x".repeat(200_000));
            }
        });
        assertTrue(reach(endless, WorkflowState.PARKED).failure().contains("continueAsNew"));
        assertEquals(
                "MUSTER-0987",
                assertThrows(ServiceException.class, first::history).code());
        assertEquals(Optional.of("x"), first.poll());
        assertThrows(OverloadedException.class, () -> start("refused", steps("a")));
        assertEquals(
                first.runId(), workflows.start(Scripted.class, "first", "first").runId());
        endless.terminate("endless");
        assertEquals("done", start("accepted", steps("a")).join(LIMIT));
        restartAll();
        cluster.sim().jump(Duration.ofHours(25));
        pass(Duration.ofSeconds(5));
        assertEquals(List.of(), workflows.list(WorkflowQuery.ALL).executions());
        assertEquals(0, metric("muster_shard_bytes"));
    }

    @Test
    void concurrentSendersStopAtTheBoundAndARefusedKeyCanBeUsedAgain() throws Exception {
        var run = start("k", (wf, work) -> {
            wf.receive("go", String.class);
            int count = 0;
            while (wf.receive("n", Integer.class, Duration.ZERO).isPresent() && count < 19) {
                count++;
            }
            return work.a(wf.receive("again", String.class));
        });
        List<CompletableFuture<Boolean>> sent = IntStream.range(0, 1010)
                .mapToObj(i -> cluster.fork("n1", () -> {
                    cluster.on("n1").node().host().sleep(Duration.ofMillis(i / 101 * 200L));
                    try {
                        run.signal("n", i, "key" + i);
                        return true;
                    } catch (OverloadedException full) {
                        return false;
                    }
                }))
                .toList();
        int[] refused = IntStream.range(0, 1010)
                .filter(i -> !cluster.sim().await(sent.get(i)))
                .toArray();
        assertEquals(10, refused.length);
        run.signal("go", "");
        pass(Duration.ofSeconds(3));
        for (int i = 0; i < 20; i++) {
            run.signal("n", refused[i % 10], "key" + refused[i % 10]);
        }
        IntStream.range(0, 10).forEach(i -> run.signal("n", i));
        assertThrows(OverloadedException.class, () -> run.signal("n", 0));
    }

    @Test
    @Tag("deep")
    void aThousandContinuationsLoseNoSignal() throws Exception {
        var run = start("k", (wf, work) -> {
            int number = wf.receive("n", Integer.class);
            work.a("" + number);
            return number == 999 ? "done" : wf.continueAsNew("k");
        });
        IntStream.range(0, 1000).forEach(number -> run.signal("n", number));
        assertEquals("done", run.join(LIMIT));
        assertEquals(IntStream.range(0, 1000).mapToObj(String::valueOf).toList(), effects);

        var deaf = start("deaf", steps("-"));
        IntStream.range(0, 1000).forEach(number -> deaf.signal("n", number));
        assertTrue(cluster.on("n2").unwrap(ProblemMonitor.class).view().problems().stream()
                .anyMatch(problem -> problem.cause().contains("1000 unread signals of an execution")));
        assertThrows(OverloadedException.class, () -> deaf.signal("n", 1000));
        deaf.signal("go", "");
        assertEquals("done", deaf.join(LIMIT));
    }

    @Test
    @Tag("deep")
    void moreParentsThanPermitsAndThreadsAllEnd() throws Exception {
        properties.put("muster.shards", "1");
        scripts.put("child", (wf, work) -> {
            work.slow("child", 2000);
            return "";
        });
        scripts.put("parent", (wf, work) -> wf.child(Scripted.class, "child").join());
        var root = start("root", (wf, work) -> {
            IntStream.range(0, 600)
                    .mapToObj(i -> wf.child(Scripted.class, "parent"))
                    .toList()
                    .forEach(Task::join);
            return "done";
        });
        assertEquals("done", root.join(Duration.ofMinutes(5)));
        assertEquals(600, effects.size());
    }
}
