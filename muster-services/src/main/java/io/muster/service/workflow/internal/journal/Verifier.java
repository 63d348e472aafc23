package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterNode;
import io.muster.release.OpenWork;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.StartChecks;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.CodeVerification;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.replay.DrySteps;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replays the open executions without effects, on request and for the {@link CodeVerification} of changed code. */
public final class Verifier {
    private static final Duration AGAIN = Duration.ofSeconds(5);
    private static final Duration FIRST_LOOK = Duration.ofMillis(100);

    private final JournalEngine engine;
    private final PartClient<JournalState, ?, ?> client;
    private final Host host;
    private final CodeVerification verification;
    private final Driver driver;
    private volatile CompletableFuture<Boolean> nextVerdict = new CompletableFuture<>();
    private long notBefore;

    /** What a replay checks. Each includes those before it. */
    private enum Depth {
        /** The code repeats the recorded steps. */
        JOURNAL,
        /** The code does not fail before its next step. */
        NEXT_STEP,
        /** The code reads the stored data whole. */
        STORED_DATA
    }

    Verifier(JournalEngine engine, PartClient<JournalState, ?, ?> client) {
        MusterNode node = client.node();
        this.client = client;
        this.engine = engine;
        this.host = node.host();
        this.verification = new CodeVerification(node.config(), engine.catalog(), "journal");
        this.driver = Driver.forUserCode(host, "muster-workflow-verify");
        this.notBefore = host.nanoTime();
        engine.catalog().checks().add(StartChecks.Kind.WORKFLOWS, verification::failure);
    }

    void start() {
        driver.start(this::step);
    }

    void stop() {
        driver.stop();
        nextVerdict.complete(false);
    }

    /** Returns whether this node may run the executions of a workflow. It waits briefly for the first verdict. */
    public boolean admits(String type) throws InterruptedException {
        CompletableFuture<Boolean> verdict = nextVerdict;
        if (!verification.admits(type) && !verification.hasFailed()) {
            driver.wake();
            Waits.done(host, verdict, Driver.IDLE);
        }
        return verification.admits(type);
    }

    private Duration step() {
        Set<String> pending = verification.pending();
        if (pending.isEmpty()) {
            return Driver.IDLE;
        }
        if (engine.catalog().held() || Waits.left(host, notBefore).isPositive()) {
            return FIRST_LOOK;
        }
        Map<String, WorkflowMismatch> stopping = new TreeMap<>();
        // An execution that is parked, or that the code which ran it cannot replay, has failed without this deployment.
        replayAll(
                List.of(WorkflowState.RUNNING, WorkflowState.WAITING),
                type -> pending.contains(type) && !stopping.containsKey(type),
                Depth.JOURNAL,
                (found, copy) -> {
                    if (verification.stops(found) && !ranThisCode(found.type(), copy)) {
                        stopping.put(found.type(), found);
                    }
                });
        verification.conclude(pending, List.copyOf(stopping.values()));
        notBefore = Waits.deadline(host, stopping.isEmpty() ? Duration.ZERO : AGAIN);
        CompletableFuture<Boolean> awaited = nextVerdict;
        nextVerdict = new CompletableFuture<>();
        awaited.complete(true);
        return FIRST_LOOK;
    }

    private boolean ranThisCode(String name, JournalTables.Copy copy) {
        WorkflowType type = Objects.requireNonNull(engine.catalog().workflow(name));
        List<RecordedArguments> calls = copy.slots().values().stream()
                .flatMap(slot -> Stream.ofNullable(slot.arguments()))
                .toList();
        return !calls.isEmpty() && calls.stream().allMatch(call -> call.madeBy(type));
    }

    List<WorkflowMismatch> verify() {
        List<WorkflowMismatch> all = new ArrayList<>();
        List<WorkflowMismatch> warnings = new ArrayList<>();
        replayAll(
                List.of(WorkflowState.RUNNING, WorkflowState.WAITING, WorkflowState.PARKED),
                _ -> true,
                Depth.NEXT_STEP,
                (found, _) -> {
                    List<WorkflowMismatch> list = found.warning() ? warnings : all;
                    if (list.size() < WorkflowEngine.MISMATCHES_MAX) {
                        list.add(found);
                    }
                });
        // Warnings get only the room that is left in the result, so that they displace no real mismatch.
        all.addAll(warnings.subList(0, Math.min(warnings.size(), WorkflowEngine.MISMATCHES_MAX - all.size())));
        return all;
    }

    private void replayAll(
            List<WorkflowState> states,
            Predicate<String> types,
            Depth depth,
            BiConsumer<WorkflowMismatch, JournalTables.Copy> report) {
        for (ShardId shard : engine.shards()) {
            // One read for all states, so that an execution that changes its state is not missed.
            JournalQueries.Keys open = client.read(
                    shard, Consistency.LINEARIZABLE, JournalQueries.KEYS, new JournalQueries.States(states));
            for (RunKey key : Objects.requireNonNull(open).keys()) {
                JournalTables.Copy copy =
                        types.test(key.type()) ? client.read(shard, Consistency.LOCAL, JournalQueries.COPY, key) : null;
                String difference = copy == null || copy.execution().state().closed() ? null : replay(key, copy, depth);
                if (copy != null && difference != null) {
                    report.accept(
                            new WorkflowMismatch(
                                    key.type(), key.key(), copy.execution().state(), difference),
                            copy);
                }
            }
        }
    }

    Optional<WorkflowMismatch> verify(ExportedHistory history) {
        RunKey key = history.key();
        Execution run = history.copy().execution();
        return Optional.ofNullable(replayStrictly(key, history.copy()))
                .map(text -> new WorkflowMismatch(key.type(), key.key(), run.state(), text));
    }

    /** Reports each open execution in this node's replica of a shard. Needs no leader. */
    void replayLocally(ShardId shard, OpenWork.Listener listener) {
        JournalQueries.States open =
                new JournalQueries.States(List.of(WorkflowState.RUNNING, WorkflowState.WAITING, WorkflowState.PARKED));
        for (RunKey key :
                client.peek(shard, JournalQueries.KEYS, open).orElseThrow().keys()) {
            JournalTables.Copy copy =
                    client.peek(shard, JournalQueries.COPY, key).orElseThrow();
            String difference = replayStrictly(key, copy);
            if (difference == null) {
                listener.replayed();
            } else if (difference.startsWith(WorkflowMismatch.WARNING)) {
                listener.warning(key.type(), key.key(), difference.substring(WorkflowMismatch.WARNING.length()));
            } else if (copy.execution().state() == WorkflowState.PARKED) {
                listener.warning(key.type(), key.key(), "it is parked already, and stays so: " + difference);
            } else {
                listener.failed(key.type(), key.key(), difference);
            }
        }
    }

    /** Like {@link #replay}, but also reports an execution that would have to wait for another build. */
    private @Nullable String replayStrictly(RunKey key, JournalTables.Copy copy) {
        WorkflowType type = engine.catalog().workflow(key.type());
        int version = copy.execution().origin().spec().version();
        return type != null && type.options().version() < version
                ? "the history has version " + version + ", and the code is older"
                : replay(key, copy, Depth.STORED_DATA);
    }

    private @Nullable String replay(RunKey key, JournalTables.Copy copy, Depth depth) {
        WorkflowType type = engine.catalog().workflow(key.type());
        if (type == null) {
            return "this node has no workflow named '" + key.type() + "'";
        }
        // No mismatch: a run of a newer version waits for a leader with that code, and this node never parks it.
        if (type.options().version() < copy.execution().origin().spec().version()) {
            return null;
        }
        try {
            DrySteps steps = new DrySteps(type, key, copy);
            if (steps.replay(host) instanceof Ending.Parked parked) {
                return depth == Depth.JOURNAL && steps.isPastJournal() ? null : parked.reason();
            }
            if (depth == Depth.STORED_DATA && steps.unreadablePart() != null) {
                return "the code cannot read its stored data whole (" + steps.unreadablePart()
                        + "). Keep the type as it was, or name a removed field in @Dropped";
            }
            String warning = steps.warning();
            if (warning == null) {
                return null;
            }
            engine.catalog().monitor().argumentsChanged(key.type(), key.key(), warning);
            return WorkflowMismatch.WARNING + warning;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the replay was interrupted";
        }
    }
}
