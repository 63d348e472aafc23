package io.muster.service.workflow.internal.journal;

import io.muster.AlreadyAppliedException;
import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.Host;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.queue.internal.QueueClient;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.Origin;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the starts of the built-in engine, after it has checked that their shards and queues have room. */
record JournalStarter(
        JournalEngine engine,
        PartClient<JournalState, JournalCommand, JournalReply> client,
        SensitiveFields sensitive,
        QueueClient queues) {
    private static final int BATCH_STARTS_MAX = 500;
    private static final int BATCH_BYTES_MAX = 256 << 10;

    /** An upper bound on the bytes that the shard's envelope and the batch add to the starts in a command. */
    private static final int BATCH_OVERHEAD = 100;

    /** Starts for one shard, and their positions in the caller's list. */
    private static final class Batch {
        final List<JournalCommand.Start> starts = new ArrayList<>();
        final List<Integer> positions = new ArrayList<>();
        int bytes;
    }

    WorkflowEngine.Launched start(WorkflowType type, String name, Bytes input, WorkflowEngine.Launch launch) {
        RunKey key = new RunKey(type.name(), name);
        WorkflowEngine.Message signal = launch.signal();
        StoredStart stored = StoredStart.of(type, input, launch);
        // The key of a request must outlast the execution, so the shard stores it too.
        String requestKey = signal != null
                        && RequestKey.isOpen()
                        && !signal.idempotencyKey().isEmpty()
                ? signal.idempotencyKey()
                : null;
        JournalExecution execution = new JournalExecution(engine, client, key);
        WorkflowEngine.Launched signalled = requestKey == null
                ? null
                : execution
                        .launchedUnder(requestKey + "/0")
                        .filter(WorkflowEngine.Launched::created)
                        .orElse(null);
        signalled = signalled != null || signal == null ? signalled : signalExisting(key, signal);
        if (signalled != null) {
            return signalled;
        }
        if (requestKey != null && execution.hasReceived(requestKey)) {
            throw new AlreadyAppliedException(null);
        }
        Host host = client.node().host();
        long deadline = Waits.deadline(host, client.options().timeout());
        for (int round = 0; ; round++) {
            WorkflowEngine.Launched launched = requestKey == null
                    ? startOnce(key, stored, launch)
                    : startUnder(requestKey + "/" + round, key, stored, launch);
            if (signal == null || launched.created()) {
                return launched;
            }
            try {
                String id = signal.idempotencyKey();
                execution.signal(signal.name(), signal.value(), id.isEmpty() ? null : id);
                return launched;
            } catch (ServiceException e) {
                // Repeats the start if the execution has closed meanwhile, so that the {@code ifClosed} option applies.
                if (!isGone(e) || !Waits.left(host, deadline).isPositive()) {
                    throw e;
                }
            }
        }
    }

    /** The command of a repetition differs in its trace, so a conflict only shows that the start was made. */
    private WorkflowEngine.Launched startUnder(
            String once, RunKey key, StoredStart start, WorkflowEngine.Launch launch) {
        try {
            return startOnce(key, start, launch.withKeys(once, false));
        } catch (IdempotencyConflictException conflict) {
            return new JournalExecution(engine, client, key).launchedUnder(once).orElseThrow(() -> conflict);
        }
    }

    /**
     * Sends a signal that has an idempotency key to the existing execution, before a start can replace it. A closed
     * execution confirms a signal that it has received earlier.
     *
     * @return null if no execution has the signal
     */
    private WorkflowEngine.@Nullable Launched signalExisting(RunKey key, WorkflowEngine.Message signal) {
        Optional<WorkflowEngine.Snapshot> present =
                signal.idempotencyKey().isEmpty() ? Optional.empty() : engine.find(key.type(), key.key());
        if (present.isEmpty()) {
            return null;
        }
        try {
            new JournalExecution(engine, client, key).signal(signal.name(), signal.value(), signal.idempotencyKey());
            return new WorkflowEngine.Launched(
                    present.get().info().runId(), false, present.get().firstRunId());
        } catch (ServiceException e) {
            if (isGone(e)) {
                return null;
            }
            throw e;
        }
    }

    private static boolean isGone(ServiceException e) {
        return e.reason() == ServiceException.Reason.CLOSED || e.reason() == ServiceException.Reason.NOT_FOUND;
    }

    /** Throws {@link OverloadedException} if a start has no room. A repetition of an earlier start needs none. */
    void checkRoom(StoredStart start, String name) {
        RunKey key = new RunKey(start.type(), name);
        ShardId shard = engine.shard(key);
        sensitive.reportTo(shard);
        try {
            engine.room().forStart(shard, Set.of(start.type()), start.input().size() + JournalRoom.ROW_BYTES);
            if (!start.options().queue().isEmpty()) {
                queues.checkRoom(start.options().queue(), waitsAtOnce(start) ? 1 : 0);
            }
        } catch (OverloadedException full) {
            if (client.read(shard, Consistency.LOCAL, JournalQueries.FIND, key) == null) {
                throw full;
            }
        }
    }

    private boolean waitsAtOnce(StoredStart start) {
        return start.options().delay() == 0
                && start.options().startAt()
                        <= LogClock.timeOfDay(client.node().host()).toEpochMilli();
    }

    private JournalCommand.@Nullable Launch launch(StoredStart start, WorkflowEngine.@Nullable Message signal) {
        String queue = start.options().queue();
        return JournalCommand.Launch.of(
                start, queue.isEmpty() ? 0 : queues.home(queue).number(), signal, null);
    }

    private WorkflowEngine.Launched startOnce(RunKey key, StoredStart start, WorkflowEngine.Launch launch) {
        ShardId shard = engine.shard(key);
        OverloadWait.forHeap(() -> checkRoom(start, key.key()));
        String once = launch.idempotencyKey();
        JournalReply reply = engine.call(
                key,
                shard,
                JournalCommand.Start.of(key, start, launch(start, launch.signal())),
                once == null ? client.options() : client.options().withIdempotencyKey(once));
        UUID runId = Objects.requireNonNull(reply.runId());
        engine.telemetry().linkStart(key, runId, launch.context());
        return reply.launched();
    }

    WorkflowEngine.Launched reschedule(RunKey key, StoredStart start, @Nullable String once) {
        ShardId shard = engine.shard(key);
        OverloadWait.forHeap(() -> checkRoom(start, key.key()));
        JournalReply reply = engine.call(
                key, shard, command(key, start, true), client.options().withIdempotencyKey(once));
        UUID runId = Objects.requireNonNull(reply.runId());
        engine.telemetry().linkStart(key, runId, start.context());
        return reply.launched();
    }

    JournalCommand.FailureJob failureJob(WorkflowType job) {
        long order = engine.catalog().monitor().nextOrder();
        var plain = new WorkflowEngine.Launch(StartOptions.DEFAULT, new TreeMap<>(), null, order, null, false);
        JournalCommand.Launch launch = Objects.requireNonNull(launch(StoredStart.of(job, Bytes.EMPTY, plain), null));
        return new JournalCommand.FailureJob(
                job.name(), Origin.Spec.of(job, Bytes.EMPTY), launch.given().admission());
    }

    JournalCommand.Start command(RunKey key, StoredStart start, boolean moves) {
        JournalCommand.Launch launch = launch(start, null);
        return JournalCommand.Start.of(
                key, start, moves ? Objects.requireNonNull(launch).moving() : launch);
    }

    List<StartOutcome> startAll(List<String> keys, List<StoredStart> starts) {
        Map<ShardId, ArrayDeque<Batch>> batches = batches(keys, starts);
        try {
            checkRoom(batches, starts);
        } catch (OverloadedException full) {
            // This call may repeat one that has filled the queue, so only the executions that are absent need room.
            List<Integer> absent = IntStream.range(0, keys.size())
                    .filter(i -> {
                        RunKey key = new RunKey(starts.get(i).type(), keys.get(i));
                        return client.read(engine.shard(key), Consistency.LOCAL, JournalQueries.FIND, key) == null;
                    })
                    .boxed()
                    .toList();
            List<StoredStart> rest = absent.stream().map(starts::get).toList();
            Map<ShardId, ArrayDeque<Batch>> missing =
                    batches(absent.stream().map(keys::get).toList(), rest);
            OverloadWait.forHeap(() -> checkRoom(missing, rest));
        }
        List<StartOutcome> outcomes = new ArrayList<>(Collections.nCopies(keys.size(), StartOutcome.CREATED));
        while (!batches.isEmpty()) {
            Map<Batch, CompletableFuture<JournalReply>> replies = new LinkedHashMap<>();
            batches.forEach((shard, left) -> {
                Batch batch = left.removeFirst();
                replies.put(batch, client.submit(shard, new JournalCommand.StartAll(batch.starts), client.options()));
            });
            batches.values().removeIf(ArrayDeque::isEmpty);
            replies.forEach((batch, reply) -> {
                byte[] codes =
                        Objects.requireNonNull(await(batch, reply).outcomes()).array();
                for (int i = 0; i < codes.length; i++) {
                    outcomes.set(batch.positions.get(i), JournalReply.OUTCOMES.get(codes[i]));
                }
            });
        }
        return outcomes;
    }

    private JournalReply await(Batch batch, CompletableFuture<JournalReply> reply) {
        // The write has its own deadline, so the longer timeout of this wait is only a safeguard.
        OverloadWait.asWrite(() -> Waits.doneUninterruptibly(
                client.node().host(), reply, client.options().timeout().plusMinutes(1)));
        try {
            if (reply.isDone()) {
                ShardId shard = engine.shard(batch.starts.getFirst().key());
                return OverloadWait.resultOf(
                        reply, () -> client.call(shard, new JournalCommand.StartAll(batch.starts), client.options()));
            }
        } catch (MusterException e) {
            throw partlyStarted(e.getMessage());
        }
        throw partlyStarted("a shard has not answered");
    }

    private static ServiceException partlyStarted(String reason) {
        return new ServiceException(
                ServiceCodes.BULK_START_UNFINISHED,
                ServiceException.Reason.UNKNOWN,
                "only some of the jobs or workflows may exist; repeat the call if they have keys. The cause is: "
                        + reason);
    }

    private Map<ShardId, ArrayDeque<Batch>> batches(List<String> keys, List<StoredStart> starts) {
        int commandSize = client.node().config().limits().commandSize();
        int limit = Math.min(BATCH_BYTES_MAX, commandSize - BATCH_OVERHEAD);
        Map<ShardId, ArrayDeque<Batch>> batches = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            StoredStart stored = starts.get(i);
            RunKey key = new RunKey(stored.type(), keys.get(i));
            ShardId shard = engine.shard(key);
            JournalCommand.Start start = JournalCommand.Start.of(key, stored, launch(stored, null));
            int size = client.size(start);
            if (size + BATCH_OVERHEAD > commandSize) {
                throw new CommandRejectedException(
                        CommandRejectedException.Reason.TOO_LARGE,
                        "the start of " + key + " needs " + size + " bytes, and muster.limits.command-size is "
                                + commandSize + ": pass less, or raise that limit",
                        null);
            }
            ArrayDeque<Batch> ofShard = batches.computeIfAbsent(shard, _ -> new ArrayDeque<>());
            if (ofShard.isEmpty()
                    || ofShard.getLast().starts.size() == BATCH_STARTS_MAX
                    || ofShard.getLast().bytes + size > limit) {
                ofShard.add(new Batch());
            }
            ofShard.getLast().starts.add(start);
            ofShard.getLast().positions.add(i);
            ofShard.getLast().bytes += size;
        }
        return batches;
    }

    private void checkRoom(Map<ShardId, ArrayDeque<Batch>> batches, List<StoredStart> starts) {
        batches.forEach((shard, ofShard) -> {
            sensitive.reportTo(shard);
            engine.room()
                    .forStart(
                            shard,
                            ofShard.stream()
                                    .flatMap(batch -> batch.starts.stream())
                                    .map(start -> start.key().type())
                                    .collect(Collectors.toSet()),
                            ofShard.stream()
                                    .flatMap(batch -> batch.starts.stream())
                                    .mapToLong(start -> start.spec().input().size() + JournalRoom.ROW_BYTES)
                                    .sum());
        });
        checkQueues(starts);
    }

    void checkQueues(List<StoredStart> starts) {
        Map<String, Integer> waiting = new TreeMap<>();
        starts.forEach(start -> waiting.merge(start.options().queue(), waitsAtOnce(start) ? 1 : 0, Integer::sum));
        waiting.remove("");
        waiting.forEach(queues::checkRoom);
    }
}
