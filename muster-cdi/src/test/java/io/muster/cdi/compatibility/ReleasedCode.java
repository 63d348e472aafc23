package io.muster.cdi.compatibility;

import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * The workflows, entities and schedules whose data is archived. While it is recorded, the code blocks or fails at
 * certain points, which leaves work open. Later it passes those points.
 *
 * <p>The archives contain the names and the order of its steps, so add to it and change nothing.
 */
final class ReleasedCode {
    static final Duration HOUR = Duration.ofHours(1);

    /** The activity calls and scheduled runs of this JVM. */
    final List<String> effects = new CopyOnWriteArrayList<>();

    /** The idempotency keys of the calls that block while recording. */
    final Map<String, String> keys = new ConcurrentHashMap<>();

    private final boolean recording;

    ReleasedCode(boolean recording) {
        this.recording = recording;
    }

    public record Note(String text, int number) {}

    public record Ledger(List<String> entries) {}

    public interface Work {
        String run(String step, String value) throws InterruptedException;
    }

    public interface Account {
        @Rpc(persisted = true)
        int book(String entry) throws InterruptedException;

        @Rpc(persisted = true)
        void forward(String to, String entry);

        @Rpc
        List<String> entries();
    }

    /** A workflow whose input selects the state in which the recording leaves it. */
    record Job(Work work, boolean recording) implements WorkflowCode<String, String> {
        @Override
        public String run(String plan, WorkflowContext wf) throws InterruptedException {
            String drawn = wf.random().nextLong() + " at " + wf.now();
            if (!work.run("open " + plan, drawn).equals(drawn)) {
                throw new WorkflowFailure("the replay has another random number or time");
            }
            wf.status("in " + plan);
            wf.compensate(() -> work.run("undo " + plan, ""));
            return switch (plan) {
                case "completed" -> "done";
                case "failed" -> throw new WorkflowFailure("declined");
                case "activity", "retrying" -> work.run(plan, "worked");
                case "sleeping" -> {
                    wf.sleep(HOUR);
                    yield "woke";
                }
                case "expiring" -> wf.receive("go", String.class, HOUR).orElse("no signal");
                case "parked" -> {
                    if (recording) {
                        throw new IllegalStateException("a bug");
                    }
                    yield "fixed";
                }
                case "continuing" -> {
                    wf.receive("go", String.class);
                    yield wf.continueAsNew("continued");
                }
                case "parent" -> parent(wf);
                default -> readSignals(wf);
            };
        }

        private static String parent(WorkflowContext wf) {
            List<Task<String>> children = Stream.of("completed", "sleeping", "expiring")
                    .map(plan -> wf.child(Job.class, plan))
                    .toList();
            String first = wf.any(children).join();
            return first + " " + readSignals(wf) + " "
                    + children.stream().map(Task::join).toList();
        }

        private static String readSignals(WorkflowContext wf) {
            return wf.receive("go", String.class)
                    + wf.receive("note", Note.class).number()
                    + wf.receive("note", Note.class).number();
        }
    }

    private final class StoredAccount implements Account {
        private final EntityContext self;
        private final Services node;

        StoredAccount(EntityContext self, Services node) {
            this.self = self;
            this.node = node;
        }

        @Override
        public int book(String entry) throws InterruptedException {
            if (entry.equals("slow")) {
                block("message", self.messageId());
            }
            if (recording && entry.equals("poison")) {
                throw new IllegalStateException("poisoned");
            }
            List<String> entries = new ArrayList<>(entries());
            entries.add(entry);
            self.save(new Ledger(entries));
            return entries.size();
        }

        @Override
        public void forward(String to, String entry) {
            accounts(node).ref(to).tell(other -> other.book(entry));
        }

        @Override
        public List<String> entries() {
            return self.state(Ledger.class).map(Ledger::entries).orElse(List.of());
        }
    }

    static Entities<Account> accounts(Services node) {
        return node.entities().of("account", Account.class);
    }

    void register(Services node) {
        node.entities()
                .register(EntityType.<Account>builder("account", Account.class, self -> new StoredAccount(self, node))
                        .maxDeliveries(2)
                        .build());
        WorkflowRegistry registry = node.workflowRegistry();
        Work work = registry.activities(
                Work.class,
                (step, value) -> work(step, value, registry.activityContext()),
                method -> ActivityOptions.DEFAULT.withRetries(1).withBackoff(Backoff.CONSTANT, HOUR));
        registry.register(Job.class, WorkflowOptions.named("job"), () -> new Job(work, recording));
    }

    private String work(String step, String value, ActivityContext activity) throws InterruptedException {
        effects.add(step + " #" + activity.attempt());
        if (step.equals("activity")) {
            block("activity", activity.key());
        }
        if (recording && step.equals("retrying")) {
            throw new IllegalStateException("unavailable");
        }
        return value;
    }

    void registerSchedules(Services node) {
        Schedule hourly = Schedule.cron("0 0 * * * *").withMisfire(Misfire.ALL);
        for (String name : List.of("hourly", "paused", "interrupted")) {
            node.schedules().register(name, name.equals("interrupted") ? Schedule.cron("@yearly") : hourly, run -> {
                effects.add(name + " " + (run.triggered() ? "triggered" : run.scheduledTime()) + " #" + run.attempt());
                if (name.equals("interrupted")) {
                    block("run", run.scheduledTime().toString());
                }
            });
        }
    }

    private void block(String what, String key) throws InterruptedException {
        keys.put(what, key);
        if (recording) {
            new CountDownLatch(1).await();
        }
    }
}
