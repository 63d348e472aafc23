package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedMultimap;
import io.muster.service.collection.ReplicatedPriorityQueue;
import io.muster.service.collection.ReplicatedPriorityQueue.Item;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.collection.ReplicatedRef;
import io.muster.service.collection.ReplicatedSet;
import io.muster.service.entity.Entities;
import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.sql.Database;
import io.muster.service.job.StoredSchedule;
import io.muster.service.lock.ThreadTransactions;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.Rate;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.Retention;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicProducer;
import io.muster.service.topic.TransientTopic;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowSearch;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each public call of a service takes the key of its request, is refused under one, or does not count as a write. Each
 * write either starts work, which a transaction refuses, or runs there.
 */
@Tag("slow")
class ClassifiedCallsTest extends KeyedFixture {
    private static final Duration DAY = Duration.ofDays(1);
    private static final StartOptions PLAIN = StartOptions.DEFAULT;
    private static final StartOptions REPLACING = PLAIN.withIfClosed(StartOptions.IfClosed.REPLACE);
    private static final Value OLD = new Value("old");
    private static final Value NEW = new Value("new");

    /**
     * The methods that change no collection, topic, entity, job or workflow, or have a key of their own. A star stands
     * for a type that the application implements, that coordinates nodes, or whose effects belong to accepted work.
     */
    private static final String NO_WRITES = """
            Change *; ClusterReadWriteLock *; ClusterSingletons *; Delivery *; EntityContext *; Held *; Locks *
            ActivityContext *; Request *; Task *; WorkflowCode *; WorkflowContext *; Action *; WorkflowRegistry *
            JobMethod *; WithoutArgument *; Call *; Tell *; MessageHandler *; ShardGroupResolver *; Sharding *
            Container *; ScheduledRun *; ScheduledTask *; SingletonContext *; SingletonTask *
            Subscription channels close closed; TopicReceiver receive tryReceive; TopicProducer channels close
            ReplicatedObject at name reaches readOnly version; ClusterBarrier waiting; ClusterLatch await count
            ReplicatedCollections barrier counter idSequence latch list map multimap of once priorityQueue queue ref
            ReplicatedCollections restrictions set; ReplicatedCounter get; ReplicatedOnce await get
            ReplicatedMap bounded containsKey containsValue equals forEach get getOrDefault hashCode isEmpty size watch
            ReplicatedSet contains containsAll equals forEach hashCode isEmpty iterator parallelStream size
            ReplicatedSet spliterator stream toArray watch
            ReplicatedList contains containsAll equals forEach get getFirst getLast hashCode indexOf isEmpty iterator
            ReplicatedList lastIndexOf listIterator parallelStream reversed size spliterator stream toArray
            ReplicatedMultimap contains containsKey forEach get iterator keySet size spliterator
            ReplicatedPriorityQueue descendingIterator find forEach iterator peekMax peekMin size spliterator
            ReplicatedQueue peek size taken; ReplicatedRef get watch
            ClusterEntities largestStates messages of onRegistration register; Entities arguments deadLetters ref
            EntityRef after as at timeout; Jobs missing of register; JobType handle name; StoredSchedules find list
            Queues list status; ClusterSchedules list records register; Outbox deadLetters on; ConnectionOutbox commit
            OutboxWriter start/3; DurableTopic consume messageType name read status
            Topics channels durable list transientTopic; TransientTopic producer publisher receiver subscribe
            TransientTopic subscribers; Workflows counts execution handle keyOf list search unready verify
            WorkflowExecution await awaitPublished describe details export find history key previewRetry published type
            WorkflowHandle created join poll runId
            """;

    /** The calls that start work, which a transaction refuses. */
    private static final String START_WORK = """
        Jobs enqueue; JobType enqueue enqueueAll reschedule; Workflows execute signalWithStart start startAll
        WorkflowExecution request signal; EntityRef tell; Entities tellAll; DurableTopic publish publishAll
        """;

    /** The other calls that change something. They take effect at once in a transaction, unless they use its rows. */
    private static final String RUN_IN_TRANSACTIONS = """
        ReplicatedCollections *; ReplicatedCounter *; ReplicatedList *; ReplicatedMap *; ReplicatedMultimap *
        ReplicatedOnce *; ReplicatedPriorityQueue *; ReplicatedQueue *; ReplicatedRef *; ReplicatedSet *; IdSequence *
        ClusterBarrier *; ClusterLatch *; ClusterLock *; RateLimiter *; TransientTopic *; TopicProducer *
        OutboxWriter *; Outbox drop retry; DurableTopic retain; Topics delete deleteConsumer seek
        EntityRef call client key; Entities cancel get; ClusterEntities deleteState drop requeue; JobType cancel
        Workflows applyToAll applyToPage; WorkflowExecution cancel delete restart resume retry retryAnew terminate
        StoredSchedules backfill cancelBackfill delete pause put reschedule resume
        Queues delete pause resetLimits resume setLimits; ClusterSchedules delete pause resume trigger
        """;

    private final List<Example> examples = new ArrayList<>();
    private final StoredSchedule daily = StoredSchedule.cron("0 0 * * *", ZoneOffset.UTC);
    private String node = "n1";
    private String delayed = "";
    private TopicProducer<String> producer;

    /** A value that a build may fail to read, for which a map has further commands. */
    record Value(String text) {}

    private enum Role {
        KEYED,
        REFUSED,
        EXEMPT
    }

    private record Example(Role role, String method, Callable<?> call) {}

    private interface Action {
        void run() throws Exception;
    }

    @Test
    void everyPublicMethodIsClassified() throws Exception {
        collections();
        otherServices();
        Set<String> known = new TreeSet<>();
        examples.forEach(example -> known.add(example.method()));
        known.addAll(names(NO_WRITES));
        Set<String> unclassified = new TreeSet<>();
        List<Class<?>> types = interfaces();
        for (Class<?> type : types) {
            for (Method method : type.getMethods()) {
                Class<?> owner = types.contains(method.getDeclaringClass()) ? method.getDeclaringClass() : type;
                String name = owner.getSimpleName() + "." + method.getName();
                String overload = name + "/" + method.getParameterCount();
                if (!Modifier.isStatic(method.getModifiers())
                        && Stream.of(owner.getSimpleName() + ".*", name, overload)
                                .noneMatch(known::contains)) {
                    unclassified.add(overload);
                }
            }
        }
        assertTrue(types.contains(ReplicatedQueue.Delivery.class));
        assertEquals(Set.of(), unclassified);
    }

    private static Set<String> names(String table) {
        Set<String> names = new TreeSet<>();
        for (String entry : table.split("[;\\n]\\s*", 0)) {
            String[] words = entry.split(" ", 0);
            Stream.of(words).skip(1).forEach(word -> names.add(words[0] + "." + word));
        }
        return names;
    }

    private static List<Class<?>> interfaces() throws Exception {
        Path root = Path.of("src/main/java");
        Path services = root.resolve("io/muster/service");
        List<Class<?>> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(services, 2)) {
            for (Path file : files.filter(each -> each.getNameCount() == services.getNameCount() + 2)
                    .toList()) {
                String name = root.relativize(file).toString().replaceAll("[/\\\\]", ".");
                if (name.endsWith(".java") && !name.matches(".*\\.(internal|management|http|package-info)\\..*")) {
                    Class<?> type = Class.forName(name.substring(0, name.lastIndexOf('.')));
                    found.add(type);
                    found.addAll(List.of(type.getClasses()));
                }
            }
        }
        found.removeIf(type -> !type.isInterface() || type.isAnnotation() || !Modifier.isPublic(type.getModifiers()));
        return found;
    }

    @Test
    void theCallsOfCollectionsBehaveAsClassified() throws Exception {
        start(Map.of());
        collections();
        check(this::fill);
    }

    @Test
    void theCallsOfOtherServicesBehaveAsClassified() throws Exception {
        prepareOtherServices();
        check(() -> run(1));
    }

    @Test
    void eachCallIsClassifiedForATransaction() throws Exception {
        prepareOtherServices();
        collections();
        ThreadTransactions.install(on());
        on().unwrap(Database.class).assumeExists();
        for (Example example : examples) {
            String name = example.method().replaceAll("/.*", "");
            boolean starts = names(START_WORK).contains(name);
            assertTrue(
                    starts
                            || !Collections.disjoint(
                                    names(RUN_IN_TRANSACTIONS), List.of(name, name.replaceAll("[.].*", ".*"))),
                    name + " is not classified");
            if (!starts && example.role() == Role.REFUSED) {
                // These examples are not made to succeed, and some would wait for a day.
                continue;
            }
            fill();
            run(1);
            String before = state();
            String outcome;
            try (var _ = ThreadTransactions.open()) {
                outcome = outcome(example);
            } catch (IllegalArgumentException | IllegalStateException | TimeoutException other) {
                outcome = other.toString();
            }
            assertEquals(starts, outcome.startsWith("MUSTER-0926"), example.method() + ": " + outcome);
            run(1);
            assertTrue(!starts || before.equals(state()), example.method());
        }
    }

    @Test
    void anApplicationWithoutADatabaseMayStartWorkInATransaction() {
        start(Map.of());
        ThreadTransactions.install(on());

        try (var _ = ThreadTransactions.open()) {
            job(node).enqueue("sent");
        }

        run(1);
        assertEquals(List.of("sent"), effects);
    }

    private void prepareOtherServices() {
        start(Map.of());
        fill();
        delayed = account(node).after(DAY).tell(Account::deposit);
        topic(node, "old").publish("m");
        Subscription reader = topic(node, "old").consume("reader", message -> {});
        run(5);
        reader.close();
        producer = news().producer(ProducerOptions.DEFAULT);
        otherServices();
    }

    /** Runs each example. A write is repeated on another node after {@code between}, and must change nothing. */
    private void check(Runnable between) throws Exception {
        between.run();
        int requests = 0;
        for (Example example : examples) {
            String key = "request " + requests++;
            String name = example.method() + " in " + key;
            node = "n1";
            String before = state();
            if (example.role() == Role.REFUSED) {
                var refusal = assertThrows(IllegalStateException.class, () -> keyed(key, example.call()), name);
                assertTrue(refusal.getMessage().contains("cannot cover"), name + ": " + refusal);
            } else if (example.role() == Role.EXEMPT) {
                assertEquals(1, keyed(key, () -> {
                    example.call().call();
                    long count = data().counter(key).increment();
                    example.call().call();
                    return count;
                }));
                between.run();
                continue;
            } else {
                String first = keyed(key, () -> {
                    String result = outcome(example);
                    if (!result.startsWith("MUSTER-")) {
                        assertThrows(IllegalStateException.class, example.call()::call, name);
                    }
                    assertThrows(IllegalStateException.class, data().counter(key)::increment, name);
                    return result;
                });
                between.run();
                before = state();
                node = "n2";
                assertEquals(first, keyed(key, () -> outcome(example)), name);
                run(1);
            }
            assertEquals(before, state(), name);
        }
    }

    private static String outcome(Example example) throws Exception {
        try {
            return String.valueOf(example.call().call());
        } catch (ServiceException refusal) {
            return refusal.getMessage();
        }
    }

    private void fill() {
        for (String name : List.of("map", "set", "list", "multimap", "ranked", "queue", "once")) {
            data().delete(name);
        }
        counter().set(1);
        ref().set("a");
        map().putAll(Map.of("a", OLD, "b", OLD));
        set().addAll(List.of("a", "b"));
        list().addAll(List.of("a", "b"));
        multimap().put("a", "b");
        ranked().put("a", "b", 1);
        queue().add("a");
    }

    private String state() {
        List<Object> parts = new ArrayList<>(List.of(counter().get(), ref().get(), map(), set(), list(), effects));
        multimap().forEach(parts::add);
        ranked().forEach(parts::add);
        parts.addAll(List.of(
                queue().size(),
                queue().taken(),
                data().once("once", String.class).get(),
                data().latch("latch").count(),
                topic(node, "t").read(0, 99).size(),
                account(node).client().balance(),
                desk().find()
                        .map(run -> run.runId() + run.state() + desk().history().size())));
        return parts.toString();
    }

    private void call(Role role, String method, Callable<?> call) {
        examples.add(new Example(role, method, call));
    }

    private void action(Role role, String method, Action action) {
        call(role, method, () -> {
            action.run();
            return "done";
        });
    }

    private void collections() {
        jdkCollections();
        lists();
        expiringEntries();
        otherCollections();
    }

    private void expiringEntries() {
        call(
                Role.KEYED,
                "ReplicatedMap.increment/3",
                () -> data().map("counts", String.class, Long.class).increment("a", 1, DAY));
        call(Role.EXEMPT, "ReplicatedMap.get/3", () -> map().get("d", k -> NEW, DAY));
        call(Role.REFUSED, "ReplicatedMap.merge/4", () -> map().merge("a", NEW, (one, other) -> NEW, DAY));
    }

    private void jdkCollections() {
        call(Role.KEYED, "ReplicatedCounter.increment/0", () -> counter().increment());
        call(Role.KEYED, "ReplicatedCounter.add/1", () -> counter().add(2));
        call(Role.KEYED, "ReplicatedCounter.set/1", () -> counter().set(7));
        call(Role.KEYED, "ReplicatedCounter.compareAndSet/2", () -> counter().compareAndSet(1, 2));
        call(Role.EXEMPT, "ReplicatedCounter.add/2", () -> counter().add(2, "own"));
        call(Role.KEYED, "ReplicatedMap.put/2", () -> map().put("a", NEW));
        call(Role.KEYED, "ReplicatedMap.put/3", () -> map().put("a", NEW, DAY));
        call(Role.KEYED, "ReplicatedMap.putIfAbsent/2", () -> map().putIfAbsent("c", NEW));
        call(Role.KEYED, "ReplicatedMap.putIfAbsent/3", () -> map().putIfAbsent("c", NEW, DAY));
        action(Role.KEYED, "ReplicatedMap.putAll/1", () -> map().putAll(Map.of("c", NEW)));
        call(Role.KEYED, "ReplicatedMap.replace/2", () -> map().replace("a", NEW));
        call(Role.KEYED, "ReplicatedMap.replace/3", () -> map().replace("a", OLD, NEW));
        call(Role.KEYED, "ReplicatedMap.remove/1", () -> map().remove("a"));
        call(Role.KEYED, "ReplicatedMap.remove/2", () -> map().remove("a", OLD));
        action(Role.KEYED, "ReplicatedMap.clear/0", () -> map().clear());
        call(Role.KEYED, "ReplicatedMap.keySet/0", () -> map().keySet().remove("a"));
        call(Role.REFUSED, "ReplicatedMap.compute/2", () -> map().compute("a", (k, v) -> NEW));
        call(Role.REFUSED, "ReplicatedMap.computeIfPresent/2", () -> map().computeIfPresent("a", (k, v) -> NEW));
        call(Role.REFUSED, "ReplicatedMap.merge/3", () -> map().merge("a", NEW, (a, b) -> b));
        action(Role.REFUSED, "ReplicatedMap.replaceAll/1", () -> map().replaceAll((k, v) -> NEW));
        call(Role.REFUSED, "ReplicatedMap.values/0", () -> map().values().remove(OLD));
        call(
                Role.REFUSED,
                "ReplicatedMap.entrySet/0",
                () -> map().entrySet().removeAll(Map.of("a", OLD).entrySet()));
        call(Role.EXEMPT, "ReplicatedMap.computeIfAbsent/2", () -> map().computeIfAbsent("c", k -> NEW));
        call(Role.KEYED, "ReplicatedSet.add/1", () -> set().add("c"));
        call(Role.KEYED, "ReplicatedSet.add/2", () -> set().add("c", DAY));
        call(Role.KEYED, "ReplicatedSet.addAll/1", () -> set().addAll(List.of("c")));
        call(Role.KEYED, "ReplicatedSet.remove/1", () -> set().remove("a"));
        action(Role.KEYED, "ReplicatedSet.clear/0", () -> set().clear());
        call(Role.REFUSED, "ReplicatedSet.removeAll/1", () -> set().removeAll(List.of("a")));
        call(Role.REFUSED, "ReplicatedSet.retainAll/1", () -> set().retainAll(List.of()));
        call(Role.REFUSED, "ReplicatedSet.removeIf/1", () -> set().removeIf(any -> true));
    }

    private void lists() {
        call(Role.KEYED, "ReplicatedList.add/1", () -> list().add("c"));
        action(Role.KEYED, "ReplicatedList.add/2", () -> list().add(0, "c"));
        call(Role.KEYED, "ReplicatedList.addAll/1", () -> list().addAll(List.of("c")));
        call(Role.KEYED, "ReplicatedList.addAll/2", () -> list().addAll(0, List.of("c")));
        action(Role.KEYED, "ReplicatedList.addFirst/1", () -> list().addFirst("c"));
        action(Role.KEYED, "ReplicatedList.addLast/1", () -> list().addLast("c"));
        call(Role.KEYED, "ReplicatedList.set/2", () -> list().set(0, "c"));
        call(Role.KEYED, "ReplicatedList.remove/1", () -> list().remove(0));
        call(Role.KEYED, "ReplicatedList.removeFirst/0", () -> list().removeFirst());
        call(Role.KEYED, "ReplicatedList.removeLast/0", () -> list().removeLast());
        call(Role.KEYED, "ReplicatedList.pollFirst/0", () -> list().pollFirst());
        call(Role.KEYED, "ReplicatedList.pollLast/0", () -> list().pollLast());
        action(Role.KEYED, "ReplicatedList.swap/2", () -> list().swap(0, 1));
        action(Role.KEYED, "ReplicatedList.truncate/1", () -> list().truncate(1));
        action(Role.KEYED, "ReplicatedList.clear/0", () -> list().clear());
        call(Role.REFUSED, "ReplicatedList.remove/1", () -> list().remove("a"));
        call(Role.REFUSED, "ReplicatedList.removeAll/1", () -> list().removeAll(List.of("a")));
        call(Role.REFUSED, "ReplicatedList.retainAll/1", () -> list().retainAll(List.of()));
        call(Role.REFUSED, "ReplicatedList.removeIf/1", () -> list().removeIf(any -> true));
        action(Role.REFUSED, "ReplicatedList.replaceAll/1", () -> list().replaceAll(any -> "c"));
        action(Role.REFUSED, "ReplicatedList.sort/1", () -> list().sort(null));
        action(
                Role.REFUSED,
                "ReplicatedList.subList/2",
                () -> list().subList(0, 2).clear());
    }

    private void otherCollections() {
        call(Role.KEYED, "ReplicatedMultimap.put/2", () -> multimap().put("a", "c"));
        call(Role.KEYED, "ReplicatedMultimap.put/3", () -> multimap().put("a", "c", DAY));
        call(Role.KEYED, "ReplicatedMultimap.putAll/2", () -> multimap().putAll("a", List.of("c")));
        call(Role.KEYED, "ReplicatedMultimap.remove/2", () -> multimap().remove("a", "b"));
        call(Role.KEYED, "ReplicatedMultimap.removeAll/1", () -> multimap().removeAll("a"));
        action(Role.KEYED, "ReplicatedMultimap.clear/0", () -> multimap().clear());
        action(Role.KEYED, "ReplicatedPriorityQueue.put/3", () -> ranked().put("c", "c", 3));
        call(Role.KEYED, "ReplicatedPriorityQueue.put/4", () -> ranked().put("c", "c", 3, 1));
        action(Role.KEYED, "ReplicatedPriorityQueue.putAll/1", () -> ranked().putAll(List.of(new Item<>("c", "c", 3))));
        call(Role.KEYED, "ReplicatedPriorityQueue.updatePriority/2", () -> ranked().updatePriority("a", 5));
        call(Role.KEYED, "ReplicatedPriorityQueue.updateValue/2", () -> ranked().updateValue("a", "c"));
        call(Role.KEYED, "ReplicatedPriorityQueue.compareAndSet/3", () -> ranked().compareAndSet("a", "b", "c"));
        call(Role.KEYED, "ReplicatedPriorityQueue.remove/1", () -> ranked().remove("a"));
        call(Role.KEYED, "ReplicatedPriorityQueue.pollMin/0", () -> ranked().pollMin());
        call(Role.KEYED, "ReplicatedPriorityQueue.pollMax/0", () -> ranked().pollMax());
        call(Role.KEYED, "ReplicatedPriorityQueue.removeRange/2", () -> ranked().removeRange(0, 9));
        action(Role.KEYED, "ReplicatedPriorityQueue.clear/0", () -> ranked().clear());
        action(Role.KEYED, "ReplicatedQueue.add/1", () -> queue().add("c"));
        action(Role.KEYED, "ReplicatedQueue.addAll/1", () -> queue().addAll(List.of("c")));
        call(Role.KEYED, "ReplicatedQueue.poll/1", () -> queue().poll(DAY));
        action(Role.KEYED, "ReplicatedQueue.clear/0", () -> queue().clear());
        call(Role.REFUSED, "ReplicatedQueue.take/2", () -> queue().take(DAY, DAY));
        action(Role.EXEMPT, "ReplicatedQueue.add/2", () -> queue().add("c", "own element"));
        call(Role.KEYED, "ReplicatedRef.set/1", () -> ref().set("c"));
        call(Role.KEYED, "ReplicatedRef.clear/0", () -> ref().clear());
        call(Role.KEYED, "ReplicatedRef.compareAndSet/2", () -> ref().compareAndSet("a", "c"));
        call(Role.REFUSED, "ReplicatedRef.update/1", () -> ref().update(any -> "c"));
        call(
                Role.KEYED,
                "ReplicatedOnce.set/1",
                () -> data().once("once", String.class).set("c"));
        call(
                Role.KEYED,
                "ClusterLatch.trySetCount/1",
                () -> data().latch("latch").trySetCount(9));
        call(Role.KEYED, "ClusterLatch.countDown/0", () -> data().latch("latch").countDown());
        call(Role.KEYED, "ClusterLatch.countDown/1", () -> data().latch("latch").countDown("party"));
        call(
                Role.REFUSED,
                "ClusterBarrier.await/3",
                () -> data().barrier("barrier").await("party", 1, DAY));
        call(Role.EXEMPT, "IdSequence.next/0", () -> data().idSequence("ids").next());
        call(Role.EXEMPT, "IdSequence.next/1", () -> data().idSequence("ids").next(2));
        action(Role.KEYED, "ReplicatedCollections.delete/1", () -> data().delete("map"));
        action(Role.REFUSED, "ReplicatedCollections.restrict/3", () -> data().restrict("map", "a", "b"));
        action(Role.REFUSED, "ReplicatedCollections.unrestrict/1", () -> data().unrestrict("map"));
    }

    private void otherServices() {
        locksTopicsAndEntities();
        jobsAndWorkflows();
        executions();
        schedulesAndOutbox();
    }

    private void locksTopicsAndEntities() {
        action(
                Role.EXEMPT,
                "ClusterLock.acquire/1",
                () -> on().locks().lock("lock").acquire(DAY).close());
        action(
                Role.EXEMPT,
                "ClusterLock.tryAcquire/0",
                () -> on().locks().lock("lock").tryAcquire().orElseThrow().close());
        call(
                Role.EXEMPT,
                "RateLimiter.tryAcquire/0",
                () -> on().locks().rateLimiter("rate", Rate.parse("99/s")).tryAcquire());
        call(
                Role.EXEMPT,
                "RateLimiter.tryAcquire/1",
                () -> on().locks().rateLimiter("rate", Rate.parse("99/s")).tryAcquire(1));
        action(
                Role.EXEMPT,
                "RateLimiter.acquire/1",
                () -> on().locks().rateLimiter("rate", Rate.parse("99/s")).acquire(DAY));
        action(
                Role.EXEMPT,
                "RateLimiter.acquire/2",
                () -> on().locks().rateLimiter("rate", Rate.parse("99/s")).acquire(1, DAY));
        call(Role.KEYED, "DurableTopic.publish/1", () -> topic(node, "t").publish("m"));
        call(Role.KEYED, "DurableTopic.publishAll/1", () -> topic(node, "t").publishAll(List.of("m")));
        action(Role.KEYED, "DurableTopic.retain/1", () -> topic(node, "t").retain(Retention.DEFAULT));
        action(Role.KEYED, "Topics.seek/3", () -> on().topics().seek("old", "reader", 0));
        action(Role.KEYED, "Topics.deleteConsumer/2", () -> on().topics().deleteConsumer("old", "reader"));
        action(Role.KEYED, "Topics.delete/1", () -> on().topics().delete("old"));
        action(Role.REFUSED, "TransientTopic.publish/1", () -> news().publish("m"));
        action(Role.REFUSED, "TopicProducer.send/2", () -> producer.send("m", DAY));
        call(Role.REFUSED, "TopicProducer.trySend/1", () -> producer.trySend("m"));
        call(Role.KEYED, "EntityRef.call/1", () -> account(node).call(Account::deposit));
        call(Role.KEYED, "EntityRef.tell/1", () -> account(node).tell(Account::deposit));
        call(Role.KEYED, "EntityRef.client/0", () -> account(node).client().deposit());
        call(Role.REFUSED, "EntityRef.tell/1", () -> account(node).tell(Account::balance));
        call(
                Role.EXEMPT,
                "EntityRef.key/1",
                () -> account(node).key("own").client().deposit());
        call(Role.EXEMPT, "EntityRef.client/0", () -> account(node).client().balance());
        call(Role.KEYED, "Entities.get/1", () -> accounts().get("a").deposit());
        call(Role.KEYED, "Entities.cancel/1", () -> accounts().cancel(delayed));
        call(Role.REFUSED, "Entities.tellAll/3", () -> accounts().tellAll(List.of("a"), null, id -> Account::deposit));
        call(Role.EXEMPT, "Entities.tellAll/3", () -> accounts().tellAll(List.of("a"), "all", id -> Account::deposit));
        call(Role.KEYED, "ClusterEntities.requeue/1", () -> on().entities().requeue(delayed));
        call(Role.KEYED, "ClusterEntities.drop/1", () -> on().entities().drop(delayed));
        call(Role.KEYED, "ClusterEntities.drop/2", () -> on().entities().drop(delayed, StoredMessage.State.DEAD));
        call(
                Role.REFUSED,
                "ClusterEntities.deleteState/2",
                () -> on().entities().deleteState("account", "a"));
    }

    private void jobsAndWorkflows() {
        call(
                Role.KEYED,
                "Jobs.enqueue/2",
                () -> on().jobs().enqueue(Mail::send, "a").key());
        call(Role.KEYED, "JobType.enqueue/1", () -> job(node).enqueue("b").key());
        call(
                Role.KEYED,
                "JobType.enqueue/3",
                () -> job(node).enqueue(null, "c", PLAIN).key());
        call(
                Role.KEYED,
                "JobType.reschedule/3",
                () -> job(node).reschedule("j", "d", PLAIN.withDelay(DAY)).runId());
        call(Role.KEYED, "JobType.cancel/1", () -> job(node).cancel("j"));
        call(Role.REFUSED, "JobType.enqueueAll/1", () -> job(node).enqueueAll(List.of("e")));
        call(Role.REFUSED, "JobType.enqueueAll/3", () -> job(node).enqueueAll(List.of("e"), any -> null, any -> PLAIN));
        call(Role.EXEMPT, "JobType.enqueue/3", () -> job(node).enqueue("own", "f", PLAIN));
        call(Role.EXEMPT, "JobType.enqueueAll/3", () -> job(node).enqueueAll(List.of("g"), any -> any, any -> PLAIN));
        call(Role.EXEMPT, "Workflows.start/3", () -> on().workflows().start(Desk.class, "w", "open"));
        call(Role.EXEMPT, "Workflows.start/4", () -> on().workflows().start(Desk.class, "w", "open", PLAIN));
        call(Role.EXEMPT, "Workflows.execute/4", () -> on().workflows().execute(Desk.class, "done", "done", DAY));
        call(Role.EXEMPT, "Workflows.startAll/2", () -> on().workflows().startAll(Desk.class, Map.of("v", "done")));
        call(
                Role.EXEMPT,
                "Workflows.startAll/3",
                () -> on().workflows().startAll(Desk.class, Map.of("v", "done"), PLAIN));
        call(
                Role.KEYED,
                "Workflows.start/4",
                () -> on().workflows()
                        .start(Desk.class, "done", "done", REPLACING)
                        .runId());
        call(
                Role.KEYED,
                "Workflows.signalWithStart/7",
                () -> on().workflows()
                        .signalWithStart(Desk.class, "s", "open", "note", "a", null, PLAIN)
                        .runId());
        call(
                Role.REFUSED,
                "Workflows.startAll/3",
                () -> on().workflows().startAll(Desk.class, Map.of("v", "done"), REPLACING));
        call(
                Role.REFUSED,
                "Workflows.applyToPage/3",
                () -> on().workflows().applyToPage(WorkflowSearch.Action.CANCEL, WorkflowSearch.ALL, false));
        call(
                Role.REFUSED,
                "Workflows.applyToAll/4",
                () -> on().workflows().applyToAll(WorkflowSearch.Action.CANCEL, WorkflowSearch.ALL, false, any -> {}));
    }

    private void executions() {
        action(Role.EXEMPT, "WorkflowExecution.signal/3", () -> desk().signal("note", "a", "own"));
        call(Role.EXEMPT, "WorkflowExecution.request/5", () -> desk().request("ask", "a", Integer.class, "own", DAY));
        action(Role.KEYED, "WorkflowExecution.signal/2", () -> desk().signal("note", "a"));
        action(Role.KEYED, "WorkflowExecution.signal/3", () -> desk().signal("note", "a", null));
        call(Role.KEYED, "WorkflowExecution.request/5", () -> desk().request("ask", "a", Integer.class, null, DAY));
        action(Role.KEYED, "WorkflowExecution.resume/0", () -> desk().resume());
        action(Role.KEYED, "WorkflowExecution.cancel/0", () -> desk().cancel());
        action(Role.KEYED, "WorkflowExecution.restart/0", () -> desk().restart());
        action(Role.KEYED, "WorkflowExecution.terminate/1", () -> desk().terminate("why"));
        action(Role.KEYED, "WorkflowExecution.delete/0", () -> desk().delete());
        action(Role.REFUSED, "WorkflowExecution.retry/0", () -> desk().retry());
        action(Role.REFUSED, "WorkflowExecution.retry/1", () -> desk().retry(0));
        action(Role.REFUSED, "WorkflowExecution.retryAnew/1", () -> desk().retryAnew(0));
    }

    private void schedulesAndOutbox() {
        call(Role.KEYED, "StoredSchedules.put/5", () -> on().storedSchedules().put("s", daily, job(node), "h", PLAIN));
        action(
                Role.KEYED,
                "StoredSchedules.reschedule/2",
                () -> on().storedSchedules().reschedule("s", daily));
        action(
                Role.KEYED,
                "StoredSchedules.pause/1",
                () -> on().storedSchedules().pause("s"));
        action(
                Role.KEYED,
                "StoredSchedules.resume/1",
                () -> on().storedSchedules().resume("s"));
        action(
                Role.KEYED,
                "StoredSchedules.backfill/3",
                () -> on().storedSchedules().backfill("s", Instant.ofEpochSecond(1), Instant.ofEpochSecond(2)));
        action(
                Role.KEYED,
                "StoredSchedules.cancelBackfill/1",
                () -> on().storedSchedules().cancelBackfill("s"));
        call(
                Role.KEYED,
                "StoredSchedules.delete/1",
                () -> on().storedSchedules().delete("s"));
        action(Role.REFUSED, "Queues.setLimits/2", () -> on().queues().setLimits("q", QueueLimits.NONE));
        action(Role.REFUSED, "Queues.resetLimits/1", () -> on().queues().resetLimits("q"));
        action(Role.REFUSED, "Queues.pause/1", () -> on().queues().pause("q"));
        action(Role.REFUSED, "Queues.resume/1", () -> on().queues().resume("q"));
        action(Role.REFUSED, "Queues.delete/1", () -> on().queues().delete("q"));
        action(Role.REFUSED, "ClusterSchedules.pause/1", () -> on().schedules().pause("s"));
        action(Role.REFUSED, "ClusterSchedules.resume/1", () -> on().schedules().resume("s"));
        action(
                Role.REFUSED,
                "ClusterSchedules.trigger/1",
                () -> on().schedules().trigger("s"));
        action(Role.REFUSED, "ClusterSchedules.delete/1", () -> on().schedules().delete("s"));
        call(Role.REFUSED, "Outbox.retry/1", () -> on().outbox().retry("id"));
        call(Role.REFUSED, "Outbox.drop/1", () -> on().outbox().drop("id"));
        action(Role.REFUSED, "OutboxWriter.start/4", () -> on().outbox().start(Desk.class, "w", "open", REPLACING));
        call(Role.REFUSED, "OutboxWriter.enqueue/2", () -> on().outbox().enqueue(Mail::send, "a"));
        call(Role.REFUSED, "OutboxWriter.enqueue/4", () -> on().outbox().enqueue(job(node), null, "a", PLAIN));
        action(Role.REFUSED, "OutboxWriter.signal/3", () -> on().outbox().signal(desk(), "note", "a"));
        action(Role.REFUSED, "OutboxWriter.tell/2", () -> on().outbox().tell(account(node), Account::deposit));
        action(Role.REFUSED, "OutboxWriter.publish/2", () -> on().outbox().publish(topic(node, "t"), "m"));
    }

    private Services on() {
        return cluster.on(node);
    }

    private ReplicatedCollections data() {
        return on().collections();
    }

    private ReplicatedCounter counter() {
        return data().counter("counter");
    }

    private ReplicatedMap<String, Value> map() {
        return data().map("map", String.class, Value.class);
    }

    private ReplicatedSet<String> set() {
        return data().set("set", String.class);
    }

    private ReplicatedList<String> list() {
        return data().list("list", String.class);
    }

    private ReplicatedMultimap<String, String> multimap() {
        return data().multimap("multimap", String.class, String.class);
    }

    private ReplicatedPriorityQueue<String, String> ranked() {
        return data().priorityQueue("ranked", String.class, String.class);
    }

    private ReplicatedQueue<String> queue() {
        return data().queue("queue", String.class);
    }

    private ReplicatedRef<String> ref() {
        return data().ref("ref", String.class);
    }

    private TransientTopic<String> news() {
        return on().topics().transientTopic("news", String.class);
    }

    private Entities<Account> accounts() {
        return on().entities().of(Account.class);
    }

    private WorkflowExecution desk() {
        return on().workflows().execution("desk", "w");
    }
}
