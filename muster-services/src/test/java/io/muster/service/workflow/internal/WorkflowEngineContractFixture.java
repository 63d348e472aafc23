package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Host;
import io.muster.service.internal.sql.ParkingCause;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.UncheckedArguments;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The scripted workflow and the activities of the contract tests. A subclass provides the engine. */
public abstract class WorkflowEngineContractFixture {
    protected static final Duration LIMIT = Timeouts.seconds(60);
    protected static final Duration SECOND = Duration.ofSeconds(1);

    /** The effects of all activities, in order. */
    protected final List<String> effects = new CopyOnWriteArrayList<>();
    /** The results of all pure steps, in order. */
    protected final List<String> draws = new CopyOnWriteArrayList<>();

    /** The step key of each effect. */
    protected final List<String> keys = new CopyOnWriteArrayList<>();
    /** The workflow code by input; a test replaces an entry to deploy other code. */
    protected final Map<String, Script> scripts = new ConcurrentHashMap<>();

    protected final List<WorkflowRegistry> registries = new CopyOnWriteArrayList<>();

    /** Starts the engine, and calls {@link #register} on each of its nodes. */
    protected abstract Workflows open();

    /** Lets some time pass. */
    protected abstract void pass(Duration time);

    public interface Script {
        String run(WorkflowContext wf, Work work) throws Exception;
    }

    public interface Work {
        String a(String effect);

        String b(String effect);

        /** A pure step that returns another value each time, and fails for the prefixes "" and "overflow". */
        String draw(String prefix);

        /** A pure step that takes some time. */
        void ponder(long millis) throws InterruptedException;

        int flaky(int failures);

        void refuse();

        void refuseThenFail(int failures);

        void slow(String effect, long millis) throws InterruptedException;

        int size(byte[] data);

        String charge(int cents) throws Declined;

        void down();

        int count(SortedSet<Integer> bids);

        @UncheckedArguments
        void note(String text);

        String nested(String script) throws Exception;
    }

    public static final class Declined extends Exception {
        private static final long serialVersionUID = 1L;
        final int missing;

        Declined(String message, int missing) {
            super(message);
            this.missing = missing;
        }
    }

    public sealed interface Decision {}

    public record Approve(String by) implements Decision {}

    public record Scripted(Map<String, Script> scripts, Work work) implements WorkflowCode<String, String> {
        @Override
        public String run(String script, WorkflowContext wf) throws Exception {
            return scripts.get(script).run(wf, work);
        }
    }

    private final class Worker implements Work {
        private final ActivityContext context;
        private final Host host;

        Worker(ActivityContext context, Host host) {
            this.host = host;
            this.context = context;
        }

        @Override
        public String a(String effect) {
            effects.add(effect);
            keys.add(context.key());
            if (effect.equals("in a transaction") && Collections.frequency(effects, effect) == 1) {
                throw ParkingCause.refusal("MUSTER-0926", "the call was refused");
            }
            return effect;
        }

        @Override
        public String b(String effect) {
            return a(effect);
        }

        @Override
        public String draw(String prefix) {
            if (prefix.isEmpty()) {
                throw new WorkflowFailure("no prefix");
            }
            if (prefix.equals("overflow")) {
                throw new StackOverflowError("too deep");
            }
            String value = prefix + draws.size();
            draws.add(value);
            return value;
        }

        @Override
        public void ponder(long millis) throws InterruptedException {
            host.sleep(Duration.ofMillis(millis));
        }

        @Override
        public int flaky(int failures) {
            a("try" + context.attempt());
            if (context.attempt() <= failures) {
                throw new IllegalStateException("not yet");
            }
            return context.attempt();
        }

        @Override
        public void refuseThenFail(int failures) {
            if (context.attempt() == 1) {
                refuse();
            }
            flaky(failures + 1);
        }

        @Override
        public void refuse() {
            a("refuse");
            throw new WorkflowFailure("no");
        }

        @Override
        public void slow(String effect, long millis) throws InterruptedException {
            host.sleep(Duration.ofMillis(millis));
            a(effect);
        }

        @Override
        public int size(byte[] data) {
            return data.length;
        }

        @Override
        public String charge(int cents) throws Declined {
            throw new Declined("no funds", cents - 1);
        }

        @Override
        public int count(SortedSet<Integer> bids) {
            return bids.size();
        }

        @Override
        public void down() {
            a("down");
            throw new IllegalStateException("booking failed", new IOException("ledger is down"));
        }

        @Override
        public void note(String text) {}

        @Override
        public String nested(String script) throws Exception {
            return callerOn(host).execute(Scripted.class, context.key(), script, LIMIT);
        }
    }

    protected final void register(WorkflowRegistry registry, int version, Host host) {
        registries.add(registry);
        Work work =
                registry.activities(Work.class, new Worker(registry.activityContext(), host), name -> switch (name) {
                    case "flaky", "refuse", "refuseThenFail" -> ActivityOptions.DEFAULT.withRetries(2);
                    case "down" -> ActivityOptions.DEFAULT.withRetries(100).withBackoff(Backoff.CONSTANT, SECOND);
                    case "slow" -> ActivityOptions.DEFAULT.withTimeout(Duration.ofSeconds(4));
                    case "draw", "ponder" -> ActivityOptions.DEFAULT.withPure(true);
                    default -> ActivityOptions.DEFAULT;
                });
        registry.register(
                Scripted.class,
                WorkflowOptions.named("script").withVersion(version),
                () -> new Scripted(scripts, work));
    }

    protected Workflows workflows;

    /** Returns the workflows that code on a node may call. */
    protected Workflows callerOn(Host host) {
        return workflows;
    }

    protected final WorkflowHandle<String> start(String key, Script script) {
        if (workflows == null) {
            workflows = open();
        }
        scripts.put(key, script);
        return workflows.start(Scripted.class, key, key);
    }

    protected final WorkflowInfo reach(WorkflowExecution run, WorkflowState state) {
        for (int i = 0; i < 600 && run.describe().state() != state; i++) {
            pass(Duration.ofMillis(100));
        }
        WorkflowInfo info = run.describe();
        assertEquals(state, info.state(), info::toString);
        return info;
    }

    /** Returns the first random value of a run that has no secret. */
    protected static long predicted(String runId, int generation) {
        UUID id = UUID.fromString(runId);
        long seed = id.getMostSignificantBits() * 31 + id.getLeastSignificantBits() + generation;
        return new Random(seed * 0x9E3779B97F4A7C15L).nextLong();
    }
}
