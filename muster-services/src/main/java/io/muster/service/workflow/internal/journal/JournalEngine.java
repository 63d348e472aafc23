package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.release.OpenWork;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.queue.internal.QueueClient;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Pages;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.SearchPages;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.ValueText;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.Attachments;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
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
    /** A waiting caller notices within this time that its execution is gone. */
    private static final Duration RECHECK = Duration.ofSeconds(30);

    private final PartClient<JournalState, JournalCommand, JournalReply> client;
    private final WorkflowCatalog catalog;
    private final SqlSteps sql;
    private final WorkflowTelemetry telemetry;
    private final Verifier verifier;
    private final SensitiveFields sensitive;
    private final JournalStarter starter;
    private final JournalRepairs repairs;

    JournalEngine(
            PartClient<JournalState, JournalCommand, JournalReply> client,
            WorkflowCatalog catalog,
            SqlSteps sql,
            QueueClient queues) {
        this.client = client;
        this.catalog = catalog;
        this.sql = sql;
        this.telemetry = new WorkflowTelemetry(client.node().telemetry(), catalog);
        this.verifier = new Verifier(this, client.node());
        this.sensitive = new SensitiveFields(client, catalog.payloads().sensitiveFields());
        this.starter = new JournalStarter(this, client, sensitive, queues);
        this.repairs = new JournalRepairs(this, client);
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

    JournalRoom room() {
        return new JournalRoom(client);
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

    ShardId shard(RunKey key) {
        return client.layout().locate(ShardId.DEFAULT_GROUP, key.type(), key.key());
    }

    <A, T> @Nullable T read(ShardId shard, Consistency level, ShardQuery<A, T> query, A argument) {
        return client.read(shard, level, query, argument);
    }

    JournalReply call(RunKey key, ShardId shard, JournalCommand command, WriteOptions options) {
        JournalReply reply = client.call(shard, command, options);
        return switch (reply.status()) {
            case OK, FULL -> reply;
            case UNKNOWN -> throw missing(key);
            case CLOSED -> throw Refusals.closed(key.type(), key.key());
            case REFUSED -> throw Refusals.unfit(key.type(), key.key(), String.valueOf(reply.reason()));
            case CONFLICT ->
                throw command instanceof JournalCommand.Request
                        ? Refusals.otherRequest(key.type(), key.key())
                        : Refusals.conflict(key.type(), key.key());
        };
    }

    /** Returns the exception for an execution that its shard does not have, or has only the receipt of. */
    ServiceException missing(RunKey key) {
        return find(key.type(), key.key())
                .filter(Snapshot::evicted)
                .map(found -> Refusals.evicted(found.info()))
                .orElseGet(() -> Refusals.unknown(key.type(), key.key()));
    }

    void call(RunKey key, JournalCommand command) {
        call(key, shard(key), command, client.options());
    }

    @Override
    public Launched start(WorkflowType type, String name, Bytes input, Launch launch) {
        return starter.start(type, name, input, launch);
    }

    @Override
    public List<Outcome> startAll(List<String> keys, List<StoredStart> starts) {
        return starter.startAll(keys, starts);
    }

    @Override
    public boolean startsWorkflowsInBulk() {
        return true;
    }

    @Override
    public boolean leavesReceipts() {
        return true;
    }

    JournalStarter starter() {
        return starter;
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
        Host host = client.node().host();
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Snapshot found = find(type, name).orElseThrow(() -> Refusals.unknown(type, name));
            Duration left = Waits.left(host, deadline);
            if (found.info().state().closed() || !left.isPositive()) {
                return found;
            }
            Optional<Snapshot> closed = client.await(shard(key), JournalQueries.CLOSED, key, Waits.min(left, RECHECK));
            if (closed.isPresent()) {
                return closed.get();
            }
        }
    }

    /** Every state of the run lies within the application's call, so even a lagging replica answers linearizably. */
    @Override
    public Snapshot awaitCreated(String type, String name, String runId, Duration limit) throws InterruptedException {
        RunKey key = new RunKey(type, name);
        Host host = client.node().host();
        long deadline = Waits.deadline(host, limit);
        Optional<Snapshot> closed = client.await(shard(key), JournalQueries.CLOSED, key, Waits.min(limit, Driver.IDLE));
        if (closed.isPresent() && closed.get().info().runId().equals(runId)) {
            return closed.get();
        }
        return await(type, name, Waits.left(host, deadline));
    }

    @Override
    public List<HistoryEntry> history(String type, String name) {
        RunKey key = new RunKey(type, name);
        JournalQueries.History history = read(shard(key), Consistency.LINEARIZABLE, JournalQueries.HISTORY, key);
        if (history == null) {
            throw missing(key);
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
            JournalQueries.SignalRoom room = admit(key, shard, signal, value, idempotencyKey);
            if (idempotencyKey != null && idempotencyKey.equals(room.firstSignalKey())) {
                return;
            }
            UUID runId = room.runId();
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

    /** Refuses a signal that has no room, without a write. */
    private JournalQueries.SignalRoom admit(
            RunKey key, ShardId shard, String signal, Bytes value, @Nullable String idempotencyKey) {
        sensitive.reportTo(shard);
        var asked = new JournalQueries.SignalTo(key, signal, client.hasLevel(shard, 4) ? idempotencyKey : null);
        JournalQueries.SignalRoom room = read(shard, Consistency.LINEARIZABLE, JournalQueries.SIGNAL_ROOM, asked);
        if (room == null) {
            throw Refusals.unknown(key.type(), key.key());
        }
        // A signal that is awaited lets accepted work finish, so no bound applies to it.
        if (room.bounded()) {
            if (room.unread() >= JournalTables.SIGNALS_MAX) {
                throw Refusals.tooManySignals(key.type(), key.key());
            }
            room().require(shard, value.size() + JournalRoom.ROW_BYTES);
        }
        return room;
    }

    @Override
    public @Nullable Answer request(String type, String name, Message request, Duration limit)
            throws InterruptedException {
        RunKey key = new RunKey(type, name);
        ShardId shard = shard(key);
        String id = request.idempotencyKey();
        client.requireLevel2(shard, "a request");
        long deadline = Waits.deadline(client.node().host(), limit);
        JournalQueries.Standing standing = standing(key, id);
        Attachments.Request known = standing.request();
        if (known != null && known.hash() != Attachments.hash(request.name(), request.value())) {
            throw Refusals.otherRequest(type, name);
        }
        if (known == null) {
            admit(key, shard, request.name(), request.value(), null);
            JournalCommand command = new JournalCommand.Request(key, id, request.name(), request.value());
            if (call(key, shard, command, client.options()).status() == JournalReply.Status.FULL) {
                throw Refusals.tooManySignals(type, name);
            }
        }
        if (known == null || (known.answer() == null && standing.open())) {
            // Only a wake-up: a replica that is behind may still show an earlier run under this key.
            do {
                client.await(
                        shard,
                        JournalQueries.REQUEST,
                        new JournalQueries.RequestOf(key, id, true),
                        Waits.left(client.node().host(), deadline));
                standing = standing(key, id);
                known = standing.request();
            } while (standing.open()
                    && known != null
                    && known.answer() == null
                    && Waits.left(client.node().host(), deadline).isPositive());
        }
        if (known == null || (known.answer() == null && !standing.open())) {
            throw Refusals.unanswered(type, name, request.name());
        }
        return known.answer();
    }

    private JournalQueries.Standing standing(RunKey key, String id) {
        return require(key, JournalQueries.REQUEST, new JournalQueries.RequestOf(key, id, false));
    }

    /** Runs a linearizable query whose result is null if the execution does not exist. */
    private <A, T> T require(RunKey key, ShardQuery<A, T> query, A argument) {
        T found = read(shard(key), Consistency.LINEARIZABLE, query, argument);
        if (found == null) {
            throw missing(key);
        }
        return found;
    }

    @Override
    public Published published(String type, String name, String value, @Nullable Bytes known, Duration limit)
            throws InterruptedException {
        RunKey key = new RunKey(type, name);
        JournalQueries.ValueOf current = new JournalQueries.ValueOf(key, value, null, false);
        Published first = require(key, JournalQueries.PUBLISHED, current);
        if (first.closed() || !Objects.equals(first.value(), known) || !limit.isPositive()) {
            return first;
        }
        return client.await(
                        shard(key),
                        JournalQueries.PUBLISHED,
                        new JournalQueries.ValueOf(key, value, known, true),
                        limit)
                .orElseGet(() -> require(key, JournalQueries.PUBLISHED, current));
    }

    @Override
    public WorkflowDetails details(String type, String name) {
        RunKey key = new RunKey(type, name);
        JournalQueries.Data data = require(key, JournalQueries.DATA, key);
        return new JournalDetails(data, new ValueText(catalog, data.sensitive())).build();
    }

    @Override
    public List<String> sensitiveFields(String type, String name) {
        RunKey key = new RunKey(type, name);
        return List.copyOf(require(key, JournalQueries.DATA, key).sensitive());
    }

    @Override
    public String export(String type, String name) {
        RunKey key = new RunKey(type, name);
        return ExportedHistory.of(key, require(key, JournalQueries.COPY, key)).text();
    }

    @Override
    public Optional<WorkflowMismatch> verify(String history) {
        return verifier.verify(ExportedHistory.parse(history));
    }

    @Override
    public void retry(String type, String name, int slot, boolean anew) {
        repairs.retry(new RunKey(type, name), slot, anew);
    }

    @Override
    public List<RetryStep> previewRetry(String type, String name, int slot, boolean anew) {
        return repairs.preview(new RunKey(type, name), slot, anew);
    }

    @Override
    public void cancelOnce(WorkflowInfo info, WorkflowSearch search) {
        repairs.cancelOnce(info, search);
    }

    @Override
    public void restart(String type, String name) {
        RunKey key = new RunKey(type, name);
        WorkflowType code = catalog.workflow(type);
        client.requireLevel2(shard(key), "restart");
        room().forReopening(shard(key), key);
        call(
                key,
                new JournalCommand.Restart(
                        key, code == null ? 0 : code.options().version()));
    }

    @Override
    public void delete(String type, String name) {
        RunKey key = new RunKey(type, name);
        client.requireLevel2(shard(key), "delete");
        client.deletions().mark(shard(key), type, name);
        call(key, new JournalCommand.Delete(key));
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        // A wrong cursor must fail here, and not on another node.
        SearchPages.after(search);
        Stream<WorkflowInfo> found = shards().stream()
                .map(shard ->
                        Objects.requireNonNull(read(shard, Consistency.LINEARIZABLE, JournalQueries.SEARCH, search)))
                .flatMap(infos -> infos.infos().stream());
        return SearchPages.first(found, search.limit(), false);
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        return shards().stream()
                .map(shard ->
                        Objects.requireNonNull(read(shard, Consistency.LINEARIZABLE, JournalQueries.COUNTS, true)))
                .flatMap(counts -> counts.counts().stream())
                .toList();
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
    public void replayLocally(OpenWork.Listener listener) {
        shards().forEach(shard -> verifier.replayLocally(client, shard, listener));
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
