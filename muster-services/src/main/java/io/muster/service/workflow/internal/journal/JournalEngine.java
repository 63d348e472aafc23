package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Waits;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Pages;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The built-in engine as callers see it: it finds the shard of an execution, and reads or writes there. */
final class JournalEngine implements WorkflowEngine {
    /** The room that a start or a signal needs besides its value. */
    private static final int ROW_BYTES = 1000;

    /** A trim frees more than it must, so that the next starts need none. */
    private static final int TRIM_BYTES = 64 << 10;

    private final PartClient<JournalState, JournalCommand, JournalReply> client;
    private final WorkflowCatalog catalog;
    private final SqlSteps sql;
    private final WorkflowTelemetry telemetry;
    private final Verifier verifier;

    JournalEngine(
            PartClient<JournalState, JournalCommand, JournalReply> client, WorkflowCatalog catalog, SqlSteps sql) {
        this.client = client;
        this.catalog = catalog;
        this.sql = sql;
        this.telemetry = new WorkflowTelemetry(client.node().telemetry(), catalog);
        this.verifier = new Verifier(this, client.node());
        JournalQueries.ALL.forEach(client::serve);
    }

    WorkflowCatalog catalog() {
        return catalog;
    }

    SqlSteps sql() {
        return sql;
    }

    WorkflowTelemetry telemetry() {
        return telemetry;
    }

    Verifier verifier() {
        return verifier;
    }

    List<ShardId> shards() {
        return client.layout().all().stream()
                .filter(shard -> shard.group().equals(ShardId.DEFAULT_GROUP))
                .toList();
    }

    /** Returns the number of executions in a state, in this node's replicas. */
    long count(WorkflowState state) {
        return shards().stream()
                .mapToLong(shard -> client.peek(shard, logic -> logic.tables().count(state)))
                .sum();
    }

    /** Returns the encoded size of the closed executions in this node's replicas. */
    long closedBytes() {
        return shards().stream()
                .mapToLong(shard ->
                        client.peek(shard, logic -> logic.tables().closed.bodyBytes()))
                .sum();
    }

    private ShardId shard(RunKey key) {
        return client.layout().locate(ShardId.DEFAULT_GROUP, key.type(), key.key());
    }

    <A, T> @Nullable T read(ShardId shard, Consistency level, ShardQuery<A, T> query, A argument) {
        return client.read(shard, level, query, argument);
    }

    private JournalReply call(RunKey key, ShardId shard, JournalCommand command, WriteOptions options) {
        JournalReply reply = client.call(shard, command, options);
        return switch (reply.status()) {
            case OK, FULL -> reply;
            case UNKNOWN -> throw Refusals.unknown(key.type(), key.key());
            case CLOSED -> throw Refusals.closed(key.type(), key.key());
            case CONFLICT -> throw Refusals.conflict(key.type(), key.key());
        };
    }

    private void call(RunKey key, JournalCommand command) {
        call(key, shard(key), command, client.options());
    }

    /** Refuses new work in a full shard, after the journals of closed executions have been dropped. */
    private void makeRoom(ShardId shard, long bytes) {
        try {
            client.checkRoom(shard, bytes);
        } catch (OverloadedException full) {
            if (read(shard, Consistency.LOCAL, JournalQueries.DROPPABLE, true) != null) {
                client.call(shard, new JournalCommand.Trim(bytes + TRIM_BYTES), client.options());
            }
            // This replica may be behind.
            read(shard, Consistency.LINEARIZABLE, JournalQueries.DROPPABLE, true);
            client.checkRoom(shard, bytes);
        }
    }

    @Override
    public String start(WorkflowType type, String name, Bytes input) {
        RunKey key = new RunKey(type.name(), name);
        ShardId shard = shard(key);
        try {
            makeRoom(shard, input.size() + ROW_BYTES);
        } catch (OverloadedException full) {
            if (read(shard, Consistency.LOCAL, JournalQueries.FIND, key) == null) {
                throw full;
            }
        }
        long hash = ByteBuffer.wrap(Payloads.sha256(input.array())).getLong();
        JournalCommand start = new JournalCommand.Start(key, Origin.Spec.of(type, input), hash, null);
        UUID runId =
                Objects.requireNonNull(call(key, shard, start, client.options()).runId());
        telemetry.linkStart(key, runId);
        return runId.toString();
    }

    @Override
    public Optional<Started> started(String type, String name) {
        RunKey key = new RunKey(type, name);
        return Optional.ofNullable(read(shard(key), Consistency.LINEARIZABLE, JournalQueries.COPY, key))
                .map(JournalTables.Copy::execution)
                .flatMap(run -> Optional.ofNullable(run.startedWith())
                        .map(input -> new Started(run.origin().runId().toString(), input)));
    }

    @Override
    public Optional<Snapshot> find(String type, String name) {
        RunKey key = new RunKey(type, name);
        return Optional.ofNullable(read(shard(key), Consistency.LINEARIZABLE, JournalQueries.FIND, key));
    }

    @Override
    public Snapshot await(String type, String name, Duration limit) throws InterruptedException {
        RunKey key = new RunKey(type, name);
        Snapshot first = find(type, name).orElseThrow(() -> Refusals.unknown(type, name));
        if (first.info().state().closed() || !limit.isPositive()) {
            return first;
        }
        Optional<Snapshot> closed = client.await(shard(key), JournalQueries.CLOSED, key, limit);
        return closed.or(() -> find(type, name)).orElseThrow(() -> Refusals.unknown(type, name));
    }

    @Override
    public List<HistoryEntry> history(String type, String name) {
        RunKey key = new RunKey(type, name);
        JournalQueries.History history = read(shard(key), Consistency.LINEARIZABLE, JournalQueries.HISTORY, key);
        if (history == null) {
            throw Refusals.unknown(type, name);
        }
        return List.copyOf(history.entries());
    }

    /**
     * A refusal in apply is kept under its idempotency key. All repetitions of a signal therefore use the same sequence
     * of keys, and go on to the next one only after a refusal.
     */
    @Override
    public void signal(String type, String name, String signal, Bytes value, @Nullable String idempotencyKey) {
        RunKey key = new RunKey(type, name);
        ShardId shard = shard(key);
        Host host = client.node().host();
        long deadline = Waits.deadline(host, client.options().timeout());
        for (int round = 0; round == 0 || Waits.left(host, deadline).isPositive(); round++) {
            UUID runId = admit(key, shard, signal, value);
            WriteOptions options = client.options();
            if (idempotencyKey != null) {
                String text = runId + "/" + round + "/" + idempotencyKey;
                byte[] scoped = Payloads.sha256(text.getBytes(StandardCharsets.UTF_8));
                options = options.withIdempotencyKey("signal/" + HexFormat.of().formatHex(scoped, 0, 16));
            }
            JournalReply reply = call(key, shard, new JournalCommand.Signal(key, signal, value), options);
            if (reply.status() == JournalReply.Status.OK) {
                return;
            }
        }
        throw Refusals.tooManySignals(type, name);
    }

    /** Refuses a signal that has no room, without a write. Returns the id of the run. */
    private UUID admit(RunKey key, ShardId shard, String signal, Bytes value) {
        JournalQueries.SignalRoom room = read(
                shard, Consistency.LINEARIZABLE, JournalQueries.SIGNAL_ROOM, new JournalQueries.SignalTo(key, signal));
        if (room == null) {
            throw Refusals.unknown(key.type(), key.key());
        }
        // A signal that is awaited lets accepted work finish, so no bound applies to it.
        if (room.bounded()) {
            if (room.unread() >= JournalTables.SIGNALS_MAX) {
                throw Refusals.tooManySignals(key.type(), key.key());
            }
            makeRoom(shard, value.size() + ROW_BYTES);
        }
        return room.runId();
    }

    @Override
    public void cancel(String type, String name) {
        RunKey key = new RunKey(type, name);
        call(key, new JournalCommand.Cancel(key));
    }

    @Override
    public void terminate(String type, String name, String reason) {
        RunKey key = new RunKey(type, name);
        call(key, new JournalCommand.Terminate(key, reason));
    }

    @Override
    public void resume(String type, String name) {
        RunKey key = new RunKey(type, name);
        call(key, new JournalCommand.Resume(key));
    }

    @Override
    public WorkflowPage list(WorkflowQuery query) {
        Pages.Position last = Pages.after(query.cursor());
        RunKey after = new RunKey(last.type(), last.key());
        int limit = query.limit();
        JournalQueries.Page page = new JournalQueries.Page(query, after, limit + 1);
        Stream<WorkflowInfo> found = shards().stream()
                .map(shard -> Objects.requireNonNull(read(shard, Consistency.LINEARIZABLE, JournalQueries.PAGE, page)))
                .flatMap(infos -> infos.infos().stream());
        return Pages.first(found, limit, false);
    }

    @Override
    public List<WorkflowMismatch> verify() {
        return verifier.verify();
    }

    @Override
    public Optional<String> unready() {
        return verifier.unready();
    }

    @Override
    public void stop() {
        verifier.stop();
    }
}
