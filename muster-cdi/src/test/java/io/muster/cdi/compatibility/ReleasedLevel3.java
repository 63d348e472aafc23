package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static io.muster.cdi.compatibility.ReleasedCode.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.job.StoredSchedule;
import io.muster.service.queue.QueueLimits;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/**
 * Records and finishes the open work that only command levels 2 and 3 can store.
 *
 * <p>The archives contain the names and the order of its steps, so add to it and change nothing.
 */
final class ReleasedLevel3 {
    private static final QueueLimits LIMITS = QueueLimits.NONE.withConcurrency(1);

    private final Set<String> mails = ConcurrentHashMap.newKeySet();
    private final boolean recording;

    ReleasedLevel3(boolean recording) {
        this.recording = recording;
    }

    public interface Tools {
        String compute(String value);

        String copy();

        String confirm();
    }

    /** The activities. Their results tell whether they ran during the recording. */
    private record Toolbox(WorkflowRegistry registry, boolean recording) implements Tools {
        @Override
        public String compute(String value) {
            return value + (recording ? " then" : " now");
        }

        @Override
        public String copy() {
            ActivityContext activity = registry.activityContext();
            if (recording) {
                activity.heartbeat(7);
                throw new IllegalStateException("unavailable");
            }
            return "from row " + activity.checkpoint(Integer.class).orElse(0);
        }

        @Override
        public String confirm() {
            if (recording) {
                throw new WorkflowFailure("refused");
            }
            return "confirmed";
        }
    }

    /** A workflow whose input selects the state in which the recording leaves it. */
    record Errand(Tools tools) implements WorkflowCode<String, String> {
        @Override
        public String run(String plan, WorkflowContext wf) {
            return switch (plan) {
                case "pure" -> {
                    // The first pure step only raises the level of the shard.
                    String value = tools.compute(plan);
                    value = tools.compute(tools.compute(value + wf.receive("go", String.class)));
                    wf.publish("value", value);
                    yield tools.compute(value + wf.receive("go", String.class));
                }
                case "asked" -> {
                    Request<String> request = wf.receiveRequest("ask", String.class);
                    request.answer("answer to " + request.value());
                    yield request.value() + wf.receive("go", String.class);
                }
                case "checkpoint" -> tools.copy();
                case "refused" -> tools.compute(plan) + " " + tools.confirm();
                default -> tools.compute(plan);
            };
        }
    }

    final class Mailer {
        void send(String mail) {
            mails.add(mail);
        }
    }

    void register(Services node) {
        WorkflowRegistry registry = node.workflowRegistry();
        Tools tools = registry.activities(Tools.class, new Toolbox(registry, recording), method -> switch (method) {
            case "compute" -> ActivityOptions.DEFAULT.withPure(true);
            case "copy" -> ActivityOptions.DEFAULT.withRetries(1).withBackoff(Backoff.CONSTANT, HOUR);
            default -> ActivityOptions.DEFAULT.withRetries(0);
        });
        registry.register(Errand.class, WorkflowOptions.named("errand"), () -> new Errand(tools));
        node.jobs().register(new Mailer(), "send", JobOptions.DEFAULT.withName("mail"));
    }

    void record(ReleasedCluster cluster) throws Exception {
        Services node = cluster.first();
        recordCollections(node.collections());
        node.locks().readWriteLock("book").readLock().acquire(TIMEOUT);
        node.locks().readWriteLock("book").readLock().acquire(TIMEOUT);
        recordWorkflows(cluster);
        JobType<String> mail = node.jobs().of(Mailer::send);
        mail.enqueue("delayed", "delayed", StartOptions.DEFAULT.withDelay(HOUR));
        node.queues().setLimits("post", LIMITS);
        node.queues().pause("post");
        awaitEqual(true, () -> node.queues().status("post").paused());
        mail.enqueue("queued", "queued", StartOptions.DEFAULT.withQueue("post").withPriority(3));
        awaitEqual(1L, () -> node.queues().status("post").waiting());
        StoredSchedule hourly = StoredSchedule.cron("0 0 * * * *", ZoneOffset.UTC);
        node.storedSchedules().put("digest", hourly.withCatchUp(HOUR), mail, "scheduled", StartOptions.DEFAULT);
    }

    private static void recordCollections(ReplicatedCollections all) {
        ReplicatedQueue<String> tray = all.queue("tray", String.class);
        tray.addAll(List.of("taken", "waiting"));
        assertTrue(tray.poll(HOUR).isPresent());
        all.multimap("tags", String.class, Integer.class).putAll("a", List.of(1, 2));
        all.multimap("tags", String.class, Integer.class).put("a", 3, HOUR);
        all.idSequence("ids").next(5_000);
        all.latch("latch").trySetCount(2);
        all.latch("latch").countDown("first");
        var unused = Executors.newVirtualThreadPerTaskExecutor()
                .submit(() -> all.barrier("barrier").await("first", 2, HOUR));
        awaitEqual(1, all.barrier("barrier")::waiting);
    }

    private static void recordWorkflows(ReleasedCluster cluster) throws Exception {
        Services node = cluster.first();
        for (String key : List.of("pure", "asked", "checkpoint", "refused")) {
            node.workflows().start(Errand.class, key, key);
        }
        StartOptions later = StartOptions.DEFAULT.withDelay(HOUR).withAttribute("customer", "ann");
        node.workflows().start(Errand.class, "delayed", "delayed", later);
        awaitEqual(
                WorkflowState.FAILED, () -> errand(node, "refused").describe().state());
        errand(node, "asked").request("ask", "question", String.class, "once", TIMEOUT);
        for (String key : List.of("pure", "asked", "checkpoint")) {
            awaitEqual(WorkflowState.WAITING, () -> errand(node, key).describe().state());
        }
        awaitEqual(true, () -> highestShardLevel(cluster) >= 3);
        errand(node, "pure").signal("go", ",");
        assertTrue(errand(node, "pure")
                .awaitPublished("value", String.class, value -> true, TIMEOUT)
                .isPresent());
    }

    /** Checks the data before any recorded timer is due, and before the first node has ended its old lease. */
    void checkStored(ReleasedCluster cluster) throws Exception {
        Services node = cluster.first();
        assertEquals(2, node.locks().status("book").orElseThrow().holders().size());
        ReplicatedCollections all = node.collections();
        assertEquals(1, all.queue("tray", String.class).taken());
        assertEquals(
                Set.of(1, 2, 3),
                all.multimap("tags", String.class, Integer.class).get("a"));
        assertTrue(all.idSequence("ids").next() >= 5_000);
        assertEquals(1, all.latch("latch").countDown("first"), "the party has counted already");
        assertEquals(OptionalInt.of(1), all.latch("latch").count());
        // A party counts for only 10 s after its node has died.
        awaitEqual(0, all.barrier("barrier")::waiting);
        awaitEqual(true, () -> highestShardLevel(cluster) >= 3);
        assertEquals(
                Optional.of("pure then, then then"),
                node.workflows().execution("errand", "pure").published("value", String.class));
        assertEquals(
                Map.of("customer", "ann"),
                node.workflows().execution("errand", "delayed").details().attributes());
        assertEquals(Optional.of(LIMITS), node.queues().status("post").limits());
        assertTrue(node.queues().status("post").paused());
    }

    /** Finishes the work after the recorded timers have become due. */
    void finish(Services node) throws Exception {
        ReplicatedQueue<String> tray = node.collections().queue("tray", String.class);
        awaitEqual(0, tray::taken);
        assertEquals(
                Set.of("taken", "waiting"),
                Set.of(
                        tray.take(TIMEOUT, HOUR).value(),
                        tray.take(TIMEOUT, HOUR).value()));
        awaitEqual(
                Set.of(1, 2),
                () -> node.collections()
                        .multimap("tags", String.class, Integer.class)
                        .get("a"));
        errand(node, "pure").signal("go", ",");
        assertEquals("pure then, then then, now", errand(node, "pure").join(TIMEOUT));
        assertEquals(
                "answer to question", errand(node, "asked").request("ask", "question", String.class, "once", TIMEOUT));
        errand(node, "asked").signal("go", "!");
        assertEquals("question!", errand(node, "asked").join(TIMEOUT));
        assertEquals("from row 7", errand(node, "checkpoint").join(TIMEOUT));
        assertEquals("delayed now", errand(node, "delayed").join(TIMEOUT));
        String key = errand(node, "refused").details().steps().getLast().key();
        errand(node, "refused").retry();
        assertEquals("refused then confirmed", errand(node, "refused").join(TIMEOUT));
        assertEquals(key, errand(node, "refused").details().steps().getLast().key());
        awaitEqual(Set.of("delayed", "scheduled"), () -> Set.copyOf(mails));
        node.queues().resume("post");
        awaitEqual(Set.of("delayed", "scheduled", "queued"), () -> Set.copyOf(mails));
    }

    private static WorkflowHandle<String> errand(Services node, String key) {
        return node.workflows().handle(Errand.class, key);
    }

    private static long highestShardLevel(ReleasedCluster cluster) {
        return cluster.nodes().stream()
                .flatMap(each -> each.node().metrics().entrySet().stream())
                .filter(metric -> metric.getKey().startsWith("muster_shard_level"))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }
}
