package io.muster.service.workflow.internal.journal;

import io.muster.AlreadyAppliedException;
import io.muster.Consistency;
import io.muster.Host;
import io.muster.WriteOptions;
import io.muster.config.CountLimits.Limit;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.internal.BulkActions;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.StoredExecution;
import io.muster.service.workflow.internal.ValueText;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.Attachments;
import io.muster.service.workflow.internal.journal.state.BoundRun;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.Origin;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The calls on one execution of the built-in engine. They read and write the shard of its key.
 *
 * @param firstRunId the work that the calls are bound to, or null
 */
record JournalExecution(
        JournalEngine engine,
        PartClient<JournalState, JournalCommand, JournalReply> client,
        RunKey key,
        @Nullable String firstRunId)
        implements StoredExecution {
    private static final Limit SIGNALS = new Limit(
            "unread signals of an execution", JournalTables.SIGNALS_MAX, false, "receive them, or send fewer");

    /** A waiting caller notices within this time that its execution is gone. */
    private static final Duration RECHECK = Duration.ofSeconds(30);

    JournalExecution(JournalEngine engine, PartClient<JournalState, JournalCommand, JournalReply> client, RunKey key) {
        this(engine, client, key, null);
    }

    @Override
    public StoredExecution boundTo(@Nullable String first) {
        return new JournalExecution(engine, client, key, first);
    }

    @Override
    public Optional<WorkflowEngine.Snapshot> find() {
        Optional<WorkflowEngine.Snapshot> found = engine.find(key.type(), key.key());
        if (found.isEmpty() || found.get().belongsTo(firstRunId)) {
            return found;
        }
        return Optional.of(lastEnded()
                .filter(replaced -> replaced.belongsTo(firstRunId))
                .orElseThrow(() -> Refusals.replaced(key.type(), key.key())));
    }

    /** The shard keeps the outcome of a job until the one that has replaced it ends. */
    @Override
    public Optional<WorkflowEngine.Snapshot> lastEnded() {
        var any = new JournalQueries.OutcomeOf(key, 0);
        return Optional.ofNullable(client.read(shard(), Consistency.LINEARIZABLE, JournalQueries.OUTCOME, any));
    }

    /** Throws if an unrelated start has the key. Work never gets its key back, so this covers all earlier reads. */
    private void requireOwnKey() {
        if (firstRunId != null
                && engine.find(key.type(), key.key())
                        .filter(found -> !found.belongsTo(firstRunId))
                        .isPresent()) {
            throw Refusals.replaced(key.type(), key.key());
        }
    }

    /** Writes a command, with the key of the request if the caller has claimed one. */
    private void call(JournalCommand command) {
        var _ = call(command, client.options().withIdempotencyKey(RequestKey.next()));
    }

    private JournalReply call(JournalCommand command, WriteOptions options) {
        return engine.checked(key, command, client.call(shard(), command, context(), options));
    }

    private CallContexts.@Nullable Values context() {
        return firstRunId == null ? null : new BoundRun(key, firstRunId).context();
    }

    private ShardId shard() {
        return engine.shard(key);
    }

    @Override
    public Optional<WorkflowEngine.Started> started() {
        return Optional.ofNullable(client.read(shard(), Consistency.LINEARIZABLE, JournalQueries.COPY, key))
                .map(JournalTables.Copy::execution)
                .flatMap(run -> Optional.ofNullable(run.startedWith())
                        .map(input -> new WorkflowEngine.Started(
                                run.origin().runId().toString(),
                                run.origin().firstRunId().toString(),
                                input)));
    }

    @Override
    public Optional<WorkflowEngine.Launched> launchedUnder(@Nullable String idempotencyKey) {
        return client.stored(shard(), idempotencyKey)
                .filter(reply -> reply.status() == JournalReply.Status.OK)
                .map(JournalReply::launched);
    }

    @Override
    public boolean takesRequestKey() {
        return true;
    }

    @Override
    public WorkflowEngine.Snapshot await(Duration limit) throws InterruptedException {
        Host host = client.node().host();
        long deadline = Waits.deadline(host, limit);
        Long serial = null;
        while (true) {
            WorkflowEngine.Snapshot found = find().orElseThrow(() -> Refusals.unknown(key.type(), key.key()));
            Duration left = Waits.left(host, deadline);
            if (found.info().state().closed() || !left.isPositive()) {
                return found;
            }
            if (serial == null && key.type().startsWith(WorkflowType.JOB_PREFIX)) {
                // Chooses the run once, so that later refreshes do not prolong the wait.
                serial = client.read(shard(), Consistency.LINEARIZABLE, JournalQueries.AWAITED, key);
                if (firstRunId != null) {
                    // That serial may be of an unrelated start.
                    continue;
                }
            }
            Duration wait = Waits.min(left, RECHECK);
            Optional<WorkflowEngine.Snapshot> closed = serial == null
                    ? client.await(shard(), JournalQueries.CLOSED, key, wait)
                    : client.await(shard(), JournalQueries.OUTCOME, new JournalQueries.OutcomeOf(key, serial), wait);
            if (closed.isPresent() && closed.get().belongsTo(firstRunId)) {
                return closed.get();
            }
        }
    }

    @Override
    public List<HistoryEntry> history() {
        JournalQueries.History history = require(JournalQueries.HISTORY, key);
        if (history.entries().isEmpty() && require(JournalQueries.COPY, key).lacksSteps()) {
            throw Refusals.historyEvicted(key.type(), key.key());
        }
        return List.copyOf(history.entries());
    }

    /**
     * Sends a signal, and tries again while the shard's signal buffer is full. The shard remembers a refusal under the
     * write's idempotency key, so each try needs a new key. These keys are derived from the caller's, so that all
     * repetitions of a signal use the same sequence.
     */
    @Override
    public void signal(String signal, Bytes value, @Nullable String idempotencyKey) {
        ShardId shard = shard();
        Host host = client.node().host();
        long deadline = Waits.deadline(host, client.options().timeout());
        for (int round = 0; round == 0 || Waits.left(host, deadline).isPositive(); round++) {
            JournalQueries.SignalRoom room = admit(shard, signal, value, idempotencyKey);
            if (idempotencyKey != null && idempotencyKey.equals(room.firstSignalKey())) {
                return;
            }
            WriteOptions options = client.options();
            if (idempotencyKey != null) {
                // A request may be repeated after another run has replaced the one that got its signal.
                String run = RequestKey.isOpen() ? anyRun() : room.runId().toString();
                options = options.withIdempotencyKey(signalKey(run, round, idempotencyKey));
            }
            JournalReply reply = call(new JournalCommand.Signal(key, signal, value), options);
            if (reply.status() == JournalReply.Status.OK) {
                return;
            }
        }
        throw Refusals.tooManySignals(key.type(), key.key());
    }

    private String anyRun() {
        return key.type() + "\0" + key.key();
    }

    private static String signalKey(String run, int round, String idempotencyKey) {
        String text = run + "/" + round + "/" + idempotencyKey;
        return "signal/" + HexFormat.of().formatHex(Bytes.sha256(text.getBytes(StandardCharsets.UTF_8)), 0, 16);
    }

    /** Returns whether any run of this execution has received a signal or a request under the key of a block. */
    boolean hasReceived(String blockKey) {
        return launchedUnder(usableKey(blockKey)).isPresent();
    }

    /** Returns the first key for the command of a block under which the shard has stored no lack of room. */
    private String usableKey(String blockKey) {
        for (int round = 0; ; round++) {
            String candidate = signalKey(anyRun(), round, blockKey);
            if (client.stored(shard(), candidate)
                    .filter(reply -> reply.status() == JournalReply.Status.FULL)
                    .isEmpty()) {
                return candidate;
            }
        }
    }

    @Override
    public void cancel() {
        call(new JournalCommand.Cancel(key));
    }

    @Override
    public void terminate(String reason) {
        call(new JournalCommand.Terminate(key, reason));
    }

    @Override
    public void resume() {
        call(new JournalCommand.Resume(key));
    }

    @Override
    public WorkflowDetails details() {
        JournalQueries.Data data = require(JournalQueries.DATA, key);
        return new JournalDetails(data, new ValueText(engine.catalog(), data.sensitive())).build();
    }

    @Override
    public List<String> sensitiveFields() {
        return List.copyOf(require(JournalQueries.DATA, key).sensitive());
    }

    @Override
    public void retry(int slot, boolean anew) {
        requireOwnKey();
        RetryInspection inspection = new RetryInspection(engine, client, key, slot, anew).inspect();
        engine.room().forReopening(shard(), key);
        inspection.explanations().forEach(explain -> engine.call(explain.key(), explain));
        call(anew ? new JournalCommand.RetryAnew(key, slot) : new JournalCommand.Retry(key, slot));
    }

    @Override
    public boolean hasJournal() {
        return true;
    }

    @Override
    public List<RetryStep> previewRetry(int slot, boolean anew) {
        try {
            return new RetryInspection(engine, client, key, slot, anew)
                    .inspect()
                    .steps();
        } finally {
            requireOwnKey();
        }
    }

    /** First cancels the ancestors that the search also selects, as cancelling their child would make them fail. */
    @Override
    public void cancelOnce(WorkflowInfo info, WorkflowSearch search) {
        Deque<RunKey> ancestors = new ArrayDeque<>();
        for (RunKey above = BulkActions.isChild(info) ? selectedParent(key, search) : null;
                above != null;
                above = selectedParent(above, search)) {
            ancestors.addFirst(above);
        }
        if (ancestors.isEmpty()) {
            call(new JournalCommand.CancelOnce(key));
            return;
        }
        // The replies are ignored, because the cancellation of an ancestor may already have closed its descendants.
        for (RunKey each : ancestors) {
            client.call(engine.shard(each), new JournalCommand.CancelOnce(each), client.options());
        }
        client.call(shard(), new JournalCommand.CancelOnce(key), context(), client.options());
    }

    private @Nullable RunKey selectedParent(RunKey child, WorkflowSearch search) {
        Origin.Parent parent = client.read(engine.shard(child), Consistency.LINEARIZABLE, JournalQueries.PARENT, child);
        return parent == null
                ? null
                : client.read(
                        parent.shard(),
                        Consistency.LINEARIZABLE,
                        JournalQueries.MATCH,
                        new JournalQueries.Candidate(parent.serial(), search));
    }

    @Override
    public void restart() {
        WorkflowType code = engine.catalog().workflow(key.type());
        engine.room().forReopening(shard(), key);
        call(new JournalCommand.Restart(key, code == null ? 0 : code.options().version()));
    }

    @Override
    public void delete() {
        requireOwnKey();
        client.deletions().mark(shard(), key.type(), key.key());
        call(new JournalCommand.Delete(key));
    }

    @Override
    public WorkflowEngine.Published published(String value, @Nullable Bytes known, Duration limit)
            throws InterruptedException {
        JournalQueries.ValueOf current = new JournalQueries.ValueOf(key, value, null, false);
        WorkflowEngine.Published first = require(JournalQueries.PUBLISHED, current);
        if (first.closed() || !Objects.equals(first.value(), known) || !limit.isPositive()) {
            return first;
        }
        Optional<WorkflowEngine.Published> changed = client.await(
                shard(), JournalQueries.PUBLISHED, new JournalQueries.ValueOf(key, value, known, true), limit);
        requireOwnKey();
        return changed.orElseGet(() -> require(JournalQueries.PUBLISHED, current));
    }

    @Override
    public WorkflowEngine.@Nullable Answer request(WorkflowEngine.Message request, Duration limit)
            throws InterruptedException {
        ShardId shard = shard();
        String id = request.idempotencyKey();
        long deadline = Waits.deadline(client.node().host(), limit);
        JournalQueries.Standing standing = standing(id);
        Attachments.Request known = standing.request();
        boolean differs = known != null && known.hash() != Attachments.hash(request.name(), request.value());
        if (differs && !RequestKey.ignoresArguments()) {
            throw Refusals.otherRequest(key.type(), key.key());
        }
        if (known == null) {
            // The key of a block must outlast the run, so the shard stores it too.
            String once = RequestKey.isOpen() && RequestKey.first() != null ? usableKey(id) : null;
            if (launchedUnder(once).isPresent() && standing(id).request() == null) {
                throw new AlreadyAppliedException(null);
            }
            admit(shard, request.name(), request.value(), null);
            JournalCommand command = new JournalCommand.Request(key, id, request.name(), request.value());
            WriteOptions options = client.options().withIdempotencyKey(once);
            if (call(command, options).status() == JournalReply.Status.FULL) {
                throw Refusals.tooManySignals(key.type(), key.key());
            }
        }
        if (known == null || (known.answer() == null && standing.open())) {
            // The wait's result is ignored, because a lagging replica may show an earlier execution with this key.
            do {
                client.await(
                        shard,
                        JournalQueries.REQUEST,
                        new JournalQueries.RequestOf(key, id, true),
                        Waits.left(client.node().host(), deadline));
                standing = standing(id);
                known = standing.request();
            } while (standing.open()
                    && known != null
                    && known.answer() == null
                    && Waits.left(client.node().host(), deadline).isPositive());
        }
        if (known == null || (known.answer() == null && !standing.open())) {
            throw Refusals.unanswered(key.type(), key.key(), request.name());
        }
        return known.answer();
    }

    @Override
    public String export() {
        return ExportedHistory.of(key, require(JournalQueries.COPY, key)).text();
    }

    /** Checks with a read, and no write, that there is room for a signal. Throws if there is none. */
    private JournalQueries.SignalRoom admit(
            ShardId shard, String signal, Bytes value, @Nullable String idempotencyKey) {
        engine.sensitive().reportTo(shard);
        var asked = new JournalQueries.SignalTo(key, signal, idempotencyKey);
        JournalQueries.SignalRoom room =
                client.read(shard, Consistency.LINEARIZABLE, JournalQueries.SIGNAL_ROOM, asked);
        if (room == null) {
            throw Refusals.unknown(key.type(), key.key());
        }
        if (idempotencyKey != null && !RequestKey.isOpen()) {
            // The shard would store the refusal under a key that derives from the id of the unrelated run.
            requireOwnKey();
        }
        // A signal that is awaited lets accepted work finish, so no bound applies to it.
        if (room.bounded()) {
            if (SIGNALS.isNear(room.unread())) {
                engine.catalog().monitor().listWarning(key.type(), SIGNALS.message());
            }
            if (room.unread() >= SIGNALS.max()) {
                throw Refusals.tooManySignals(key.type(), key.key());
            }
            OverloadWait.forHeap(() -> engine.room().require(shard, value.size() + JournalRoom.ROW_BYTES));
        }
        return room;
    }

    private JournalQueries.Standing standing(String id) {
        return require(JournalQueries.REQUEST, new JournalQueries.RequestOf(key, id, false));
    }

    /** Runs a linearizable query whose result is null if the execution does not exist. */
    private <A, T> T require(ShardQuery<A, T> query, A argument) {
        T found = client.read(shard(), Consistency.LINEARIZABLE, query, argument);
        requireOwnKey();
        if (found == null) {
            throw engine.missing(key);
        }
        return found;
    }
}
