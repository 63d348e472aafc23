package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.release.OpenWork;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.queue.internal.QueueClient;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ListCursors;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.SearchPages;
import io.muster.service.workflow.internal.Starts;
import io.muster.service.workflow.internal.StoredExecution;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The built-in engine as callers see it. It starts and lists executions, and finds the shard of each. */
public final class JournalEngine implements WorkflowEngine {

    private final PartClient<JournalState, JournalCommand, JournalReply> client;
    private final WorkflowCatalog catalog;
    private final SqlSteps sql;
    private final WorkflowTelemetry telemetry;
    private final Verifier verifier;
    private final SensitiveFields sensitive;
    private final JournalStarter starter;

    /** Creates the engine of a node, and serves its queries. */
    public JournalEngine(
            PartClient<JournalState, JournalCommand, JournalReply> client,
            WorkflowCatalog catalog,
            SqlSteps sql,
            QueueClient queues) {
        this.client = client;
        this.catalog = catalog;
        this.sql = sql;
        this.telemetry = new WorkflowTelemetry(client.node().telemetry(), catalog);
        this.verifier = new Verifier(this, client);
        this.sensitive = new SensitiveFields(client, catalog.payloads().sensitiveFields());
        this.starter = new JournalStarter(this, client, sensitive, queues);
        JournalQueries.ALL.forEach(client::serve);
    }

    /** Returns the code that this node has. */
    public WorkflowCatalog catalog() {
        return catalog;
    }

    /** Returns the runner of SQL steps. */
    public SqlSteps sql() {
        return sql;
    }

    /** Returns the metrics and spans. */
    public WorkflowTelemetry telemetry() {
        return telemetry;
    }

    SensitiveFields sensitive() {
        return sensitive;
    }

    /** Returns an object that checks whether a shard has room for a start or a signal. */
    public JournalRoom room() {
        return new JournalRoom(client);
    }

    /** Returns the check of this node's code against the open executions. */
    public Verifier verifier() {
        return verifier;
    }

    /** Returns the shards that hold executions. */
    public List<ShardId> shards() {
        return client.layout().all().stream()
                .filter(shard -> shard.group().equals(ShardId.DEFAULT_GROUP))
                .toList();
    }

    /** Returns the number of executions in a state, in this node's replicas. */
    private long count(WorkflowState state) {
        return shards().stream()
                .mapToLong(shard -> client.peek(shard, logic -> logic.tables().count(state)))
                .sum();
    }

    /** Returns the encoded size of the closed executions in this node's replicas. */
    private long closedBytes() {
        return shards().stream()
                .mapToLong(shard ->
                        client.peek(shard, logic -> logic.tables().closed.bodyBytes()))
                .sum();
    }

    ShardId shard(RunKey key) {
        return client.layout().locate(ShardId.DEFAULT_GROUP, key.type(), key.key());
    }

    <A, T> Stream<T> readAll(ShardQuery<A, T> query, A argument) {
        return shards().stream()
                .map(shard -> Objects.requireNonNull(client.read(shard, Consistency.LINEARIZABLE, query, argument)));
    }

    JournalReply call(RunKey key, ShardId shard, JournalCommand command, WriteOptions options) {
        return checked(key, command, client.call(shard, command, options));
    }

    /** Returns the reply to a command, or throws its refusal. */
    JournalReply checked(RunKey key, JournalCommand command, JournalReply reply) {
        return switch (reply.status()) {
            case REPLACED -> throw Refusals.replaced(key.type(), key.key());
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

    /** Returns the exception for an execution that is not in its shard, or of which only a receipt remains. */
    ServiceException missing(RunKey key) {
        return find(key.type(), key.key())
                .filter(Snapshot::evicted)
                .map(found -> Refusals.evicted(found.info()))
                .orElseGet(() -> Refusals.unknown(key.type(), key.key()));
    }

    /** Writes a command, with the key of the request if the caller has claimed one. */
    void call(RunKey key, JournalCommand command) {
        call(key, shard(key), command, client.options().withIdempotencyKey(RequestKey.next()));
    }

    @Override
    public Launched start(WorkflowType type, String name, Bytes input, Launch launch) {
        return starter.start(type, name, input, launch);
    }

    @Override
    public List<StartOutcome> startAll(List<String> keys, List<StoredStart> starts) {
        return starter.startAll(keys, starts);
    }

    @Override
    public Launched reschedule(String key, StoredStart start, @Nullable String idempotencyKey) {
        return starter.reschedule(new RunKey(start.type(), key), start, idempotencyKey);
    }

    @Override
    public boolean startsWorkflowsInBulk() {
        return true;
    }

    @Override
    public boolean leavesReceipts() {
        return true;
    }

    /** Throws {@link io.muster.OverloadedException} if a start has no room. */
    public void checkRoom(StoredStart start, String key) {
        starter.checkRoom(start, key);
    }

    /** Returns what the failure of a job enqueues, or null. */
    public JournalCommand.@Nullable FailureJob failureJobOf(String type) {
        WorkflowType job = catalog.failureJobOf(type);
        return job == null ? null : starter.failureJob(job);
    }

    /** Returns the receiver of the starts of writes. {@code external} is null unless another engine is configured. */
    public StartReceiver receiver(@Nullable Starts external) {
        return new JournalReceiver(this, client, starter, external);
    }

    /** Starts the gauges and the verification, on a node that holds replicas. */
    public void startOnMember() {
        telemetry.gauges(this::count);
        client.node().telemetry().gauge("muster_workflows_closed_bytes", this::closedBytes);
        verifier.start();
    }

    @Override
    public StoredExecution execution(String type, String name) {
        return new JournalExecution(this, client, new RunKey(type, name));
    }

    @Override
    public Optional<Snapshot> find(String type, String name) {
        RunKey key = new RunKey(type, name);
        return Optional.ofNullable(client.read(shard(key), Consistency.LINEARIZABLE, JournalQueries.FIND, key));
    }

    /** The caller has just created the run, so even a wait on a lagging replica gives a linearizable answer. */
    @Override
    public Snapshot awaitCreated(String type, String name, Launched run, Duration limit) throws InterruptedException {
        RunKey key = new RunKey(type, name);
        Host host = client.node().host();
        long deadline = Waits.deadline(host, limit);
        Optional<Snapshot> closed = client.await(shard(key), JournalQueries.CLOSED, key, Waits.min(limit, Driver.IDLE));
        if (closed.isPresent() && closed.get().info().runId().equals(run.runId())) {
            return closed.get();
        }
        return execution(type, name).boundTo(run.firstRunId()).await(Waits.left(host, deadline));
    }

    @Override
    public Optional<WorkflowMismatch> verify(String history) {
        return verifier.verify(ExportedHistory.parse(history));
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        // Validates the cursor, so that a wrong one fails on this node and not on another.
        SearchPages.after(search);
        Stream<WorkflowInfo> found = readAll(JournalQueries.SEARCH, search).flatMap(infos -> infos.infos().stream());
        return SearchPages.first(found, search.limit(), false);
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        return readAll(JournalQueries.COUNTS, true)
                .flatMap(counts -> counts.counts().stream())
                .toList();
    }

    @Override
    public WorkflowPage list(WorkflowQuery query) {
        ListCursors.Position last = ListCursors.after(query.cursor());
        RunKey after = new RunKey(last.type(), last.key());
        int limit = query.limit();
        JournalQueries.Page page = new JournalQueries.Page(query, after, limit + 1);
        Stream<WorkflowInfo> found = readAll(JournalQueries.PAGE, page).flatMap(infos -> infos.infos().stream());
        return ListCursors.first(found, limit, false);
    }

    @Override
    public List<WorkflowMismatch> verify() {
        return verifier.verify();
    }

    @Override
    public void replayLocally(OpenWork.Listener listener) {
        shards().forEach(shard -> verifier.replayLocally(shard, listener));
    }

    @Override
    public void stop() {
        verifier.stop();
    }
}
