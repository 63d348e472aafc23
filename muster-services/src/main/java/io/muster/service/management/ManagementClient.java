package io.muster.service.management;

import io.muster.Backup;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.Outcome;
import io.muster.codes.ServiceCodes;
import io.muster.json.Json;
import io.muster.platform.FileRetries;
import io.muster.service.entity.SavedState;
import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.operations.Operation;
import io.muster.service.lock.LockStatus;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.ScheduleStatus;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardStatus;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client of the management API. Each call goes to the first node that runs and answers, and throws {@link
 * ManagementException} if it fails. This class is thread-safe.
 *
 * <pre>{@code
 * try (ManagementClient client = new ManagementClient(List.of("http://host1:8080", "http://host2:8080"), token)) {
 *     client.transfer(null, "n2");
 * }
 * }</pre>
 */
public final class ManagementClient implements AutoCloseable {
    private final AtomicReference<Consumer<String>> warnings =
            new AtomicReference<>(text -> System.getLogger("io.muster").log(System.Logger.Level.WARNING, text));
    private final Endpoints endpoints;

    /**
     * Creates a client whose calls wait for at most 60 seconds.
     *
     * @param addresses the nodes' HTTP addresses, with the application's root path if it has one
     * @param token a bearer token, or the empty string
     */
    public ManagementClient(List<String> addresses, String token) {
        this(
                addresses,
                token,
                Duration.ofSeconds(60),
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(Duration.ofSeconds(3))
                        .build());
    }

    /**
     * Creates a client with its own timeout and HTTP settings.
     *
     * @param addresses the nodes' HTTP addresses
     * @param token a bearer token, or the empty string
     * @param timeout the limit of each call, and of each wait in a rolling restart; at most an hour
     * @param http the HTTP client, which {@link #close} shuts down
     */
    public ManagementClient(List<String> addresses, String token, Duration timeout, HttpClient http) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("no addresses: give the HTTP address of at least one node");
        }
        if (!token.strip().matches("[!-~]*")) {
            throw new IllegalArgumentException("the token has spaces or characters outside ASCII: give one token");
        }
        endpoints = new Endpoints(
                http,
                addresses.stream().map(Endpoints::address).toList(),
                token.strip(),
                timeout,
                text -> warnings.get().accept(text));
    }

    /**
     * Sets the listener for warnings that an answer comes from a node without a majority. By default they are logged.
     *
     * @param listener receives the message on the calling thread, before the call returns
     */
    public void onWarning(Consumer<String> listener) {
        warnings.set(Objects.requireNonNull(listener, "listener"));
    }

    /** {@return the first node that answers, with its groups} */
    public NodeInfo node() {
        return endpoints.value(NodeInfo.class, Operation.NODE.with());
    }

    /** Returns the members of a group, or of the main group for null, with their lag if the leader is reachable. */
    public List<Member> members(@Nullable String group) {
        return endpoints.list(Member.class, Operation.MEMBERS.with(group));
    }

    /** {@return the counters of the members that answer} */
    public List<NodeLoad> load() {
        return endpoints.list(NodeLoad.class, Operation.LOAD.with());
    }

    /** Changes one member in all groups. */
    public void change(MemberChange change) {
        switch (change.kind()) {
            case ADD, ADD_LEARNER ->
                endpoints.run(Operation.MEMBERS_ADD.with(
                        change.id(), change.address(), change.kind() == MemberChange.Kind.ADD_LEARNER));
            case PROMOTE -> endpoints.run(Operation.MEMBERS_PROMOTE.with(change.id()));
            case DEMOTE -> endpoints.run(Operation.MEMBERS_DEMOTE.with(change.id()));
            case REMOVE -> endpoints.run(Operation.MEMBERS_REMOVE.with(change.id()));
        }
    }

    /**
     * Moves the leadership of a group to a voter. A null {@code group} means the main group, and a null {@code to} the
     * best voter.
     */
    public void transfer(@Nullable String group, @Nullable String to) {
        endpoints.run(Operation.LEADERSHIP_TRANSFER.with(group, to));
    }

    /** Moves all leaderships away from a node, and sets its shard weight to 0. This client needs the node's address. */
    public void drain(String node) {
        at(node).run(Operation.DRAIN.with(node));
    }

    /** Sets the shard weight of a node until it restarts. This client needs the node's address. */
    public void setWeight(String node, int weight) {
        at(node).run(Operation.SHARDS_WEIGHT.named("node", node, "weight", weight));
    }

    /** Replaces the labels of a node until it restarts. This client needs the node's address. */
    public void setLabels(String node, Collection<String> labels) {
        at(node).run(Operation.LABELS.named("node", node, "labels", String.join(",", labels)));
    }

    private Endpoints at(String node) {
        String last = "";
        for (URI address : endpoints.addresses()) {
            try {
                if (endpoints
                        .only(address)
                        .value(NodeInfo.class, Operation.NODE.with())
                        .nodeId()
                        .equals(node)) {
                    return endpoints.only(address);
                }
            } catch (ManagementException e) {
                if (e.status() == 401 || e.status() == 403) {
                    throw e;
                }
                last = ". The last failure was: " + e.getMessage();
            }
        }
        throw new ManagementException(
                0,
                Outcome.DEFINITE,
                ServiceCodes.NO_RESPONSE + " node '" + node + "' answers at none of " + endpoints.addresses()
                        + ": give its address" + last);
    }

    /** {@return the configuration of the first node that answers, with secrets masked} */
    public List<Setting> config() {
        return endpoints.list(Setting.class, Operation.CONFIG.with());
    }

    /** Takes a snapshot of a group, or of all groups for null, on the first node that answers. */
    public void snapshot(@Nullable String group) {
        endpoints.run(Operation.SNAPSHOT.with(group));
    }

    /**
     * Downloads a backup and checks it. The file appears only when it is complete and durable.
     *
     * @param file the destination, which is replaced if it exists
     * @param progress receives the number of bytes so far
     * @return the description of the backup
     * @throws IOException if the download breaks or the file cannot be written
     * @throws io.muster.BackupException if the download is damaged or truncated
     */
    public Backup backup(Path file, LongConsumer progress) throws IOException {
        return backup(file, null, progress);
    }

    /** Like {@link #backup(Path, LongConsumer)}, with a description for the manifest, or null. */
    public Backup backup(Path file, @Nullable String description, LongConsumer progress) throws IOException {
        Path directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
        Path temp = Files.createTempFile(directory, "muster-", ".backup.tmp");
        try {
            try (InputStream in = endpoints.open(Operation.BACKUP.with(description));
                    FileChannel out = FileChannel.open(temp, StandardOpenOption.WRITE)) {
                OutputStream stream = Channels.newOutputStream(out);
                byte[] chunk = new byte[64 << 10];
                for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                    stream.write(chunk, 0, count);
                    progress.accept(out.position());
                }
                out.force(true);
            }
            Backup backup;
            try (InputStream in = Files.newInputStream(temp)) {
                backup = Backup.verify(in);
            }
            FileRetries.move(temp, file, StandardCopyOption.ATOMIC_MOVE);
            if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                try (FileChannel names = FileChannel.open(directory)) {
                    names.force(true);
                }
            }
            return backup;
        } finally {
            FileRetries.delete(temp);
        }
    }

    /** Returns the events that a node has kept after an event id, or all of them for the empty string. */
    public List<ManagementEvent> events(String after) {
        return events(after, List.of());
    }

    /** Like {@link #events(String)}, for some types such as {@code DiskLow} or {@code Custom:NAME}; empty for all. */
    public List<ManagementEvent> events(String after, List<String> types) {
        return endpoints.list(ManagementEvent.class, Operation.EVENTS_RECENT.with(after, joined(types)));
    }

    /** Joins the event types, or returns null to omit the parameter. */
    private static @Nullable String joined(List<String> types) {
        return types.isEmpty() ? null : String.join(",", types);
    }

    /**
     * Passes the events after an id to a listener as they happen, until it returns false. A broken stream is opened
     * again, if necessary on another node; the listener then receives a {@linkplain ManagementEvent#GAP gap}.
     */
    public void follow(String after, Predicate<ManagementEvent> listener) throws InterruptedException {
        follow(after, List.of(), listener);
    }

    /** Like {@link #follow(String, Predicate)}, for some types; empty for all. Gaps are always passed. */
    public void follow(String after, List<String> types, Predicate<ManagementEvent> listener)
            throws InterruptedException {
        String last = after;
        while (true) {
            try (BufferedReader in = new BufferedReader(new InputStreamReader(
                    endpoints.open(Operation.EVENTS.with(last, joined(types))), StandardCharsets.UTF_8))) {
                String id = last;
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    if (line.startsWith("id: ")) {
                        id = line.substring(4);
                    } else if (line.isEmpty()) {
                        last = id;
                    } else if (line.startsWith("data: ")) {
                        ManagementEvent event = Json.as(Json.parse(line.substring(6)), ManagementEvent.class);
                        last = event.id();
                        if (!listener.test(event)) {
                            return;
                        }
                    }
                }
            } catch (IOException broken) {
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    /** Returns up to 1,000 held locks whose names follow {@code after}, which is empty for the first page. */
    public List<LockStatus> locks(String after) {
        return endpoints.list(LockStatus.class, Operation.LOCKS.with(after, 1000));
    }

    /** {@return the singletons that a node holds} */
    public List<LockStatus> singletons() {
        return endpoints.list(LockStatus.class, Operation.SINGLETONS.with());
    }

    /** {@return the singletons, schedules and durable consumers, including those that no node runs} */
    public List<TaskStatus> tasks() {
        return endpoints.list(TaskStatus.class, Operation.TASKS.with());
    }

    /** {@return all schedules} */
    public List<ScheduleStatus> schedules() {
        return endpoints.list(ScheduleStatus.class, Operation.SCHEDULES.with());
    }

    /** Returns the last records of a schedule, oldest first. */
    public List<RunRecord> records(String schedule) {
        return endpoints.list(RunRecord.class, Operation.SCHEDULES_RECORDS.with(schedule));
    }

    /** Pauses a schedule. */
    public void pauseSchedule(String name) {
        endpoints.run(Operation.SCHEDULES_PAUSE.with(name));
    }

    /** Ends the pause of a schedule. */
    public void resumeSchedule(String name) {
        endpoints.run(Operation.SCHEDULES_RESUME.with(name));
    }

    /** Requests one run of a schedule. */
    public void triggerSchedule(String name) {
        endpoints.run(Operation.SCHEDULES_TRIGGER.with(name));
    }

    /** Removes a schedule, and ends its registration on every node. */
    public void deleteSchedule(String name) {
        endpoints.run(Operation.SCHEDULES_DELETE.with(name));
    }

    /** {@return the calls that inspect and control queues} */
    public QueueOperations queueOperations() {
        return new QueueOperations(endpoints);
    }

    /** {@return the calls that show a node's log, state and metrics, and compact its log} */
    public NodeOperations nodeOperations() {
        return new NodeOperations(endpoints);
    }

    /** {@return the calls that look up, page through and export the data of beans} */
    public BeanOperations beanOperations() {
        return new BeanOperations(endpoints, null, false);
    }

    /** {@return the calls that show the application's releases, and end the wait of a switch} */
    public ReleaseOperations releaseOperations() {
        return new ReleaseOperations(endpoints);
    }

    /** {@return the calls that list and enqueue jobs} */
    public JobOperations jobOperations() {
        return new JobOperations(endpoints);
    }

    /** {@return the calls that create and control stored schedules} */
    public StoredScheduleOperations storedScheduleOperations() {
        return new StoredScheduleOperations(endpoints);
    }

    /** {@return all shards} */
    public List<ShardStatus> shards() {
        return endpoints.list(ShardStatus.class, Operation.SHARDS.with());
    }

    /** {@return which nodes hold which shards} */
    public PlacementStatus placement() {
        return endpoints.value(PlacementStatus.class, Operation.PLACEMENT.with());
    }

    /** Makes a member give its shards to other nodes, or take shards again, until it restarts. Does not wait. */
    public void setDraining(String node, boolean draining) {
        endpoints.run((draining ? Operation.PLACEMENT_DRAIN : Operation.PLACEMENT_RESUME).with(node));
    }

    /** Returns a page of workflow executions. */
    public WorkflowPage workflows(WorkflowQuery query) {
        return endpoints.value(
                WorkflowPage.class,
                Operation.WORKFLOWS.with(
                        query.type(), query.state(), query.keyPrefix(), query.cursor(), query.limit()));
    }

    /** Returns the description of an execution. */
    public WorkflowInfo workflow(String type, String key) {
        return endpoints.value(WorkflowInfo.class, Operation.WORKFLOWS_EXECUTION.with(type, key));
    }

    /** {@return the calls that search, inspect, repair, start and ask executions} */
    public WorkflowOperations workflowOperations() {
        return new WorkflowOperations(endpoints);
    }

    /** Returns the recorded steps of an execution, without those that a retry or a restart has replaced. */
    public List<HistoryEntry> history(String type, String key) {
        return endpoints.list(Map.class, Operation.WORKFLOWS_HISTORY.with(type, key)).stream()
                .filter(step -> !Boolean.TRUE.equals(step.get("replaced")))
                .map(step -> Json.as(step, HistoryEntry.class))
                .toList();
    }

    /** Asks an execution to cancel and to run its compensations. */
    public void cancelWorkflow(String type, String key) {
        endpoints.run(Operation.WORKFLOWS_CANCEL.with(type, key));
    }

    /** Ends an execution without running its compensations. */
    public void terminateWorkflow(String type, String key, String reason) {
        endpoints.run(Operation.WORKFLOWS_TERMINATE.with(type, key, reason));
    }

    /** Replays a parked execution. */
    public void resumeWorkflow(String type, String key) {
        endpoints.run(Operation.WORKFLOWS_RESUME.with(type, key));
    }

    /** Returns up to 1,000 dead letters that follow the message id {@code after}, which is empty for the first page. */
    public List<StoredMessage> deadLetters(String after) {
        return endpoints.list(StoredMessage.class, Operation.DEAD_LETTERS.named("after", after, "limit", 1000));
    }

    /** {@return the calls that show where the database is ahead of a restored cluster} */
    public SqlOperations sqlOperations() {
        return new SqlOperations(endpoints);
    }

    /** {@return the calls that resolve the dead letters of the outbox} */
    public OutboxOperations outboxOperations() {
        return new OutboxOperations(endpoints);
    }

    /** Returns the largest saved states of entities in one shard, or in all for the empty string. */
    public List<SavedState> largestStates(String shard, int limit) {
        return endpoints.list(SavedState.class, Operation.ENTITIES_STATES.with(shard, limit));
    }

    /** Deletes the saved state of an entity. */
    public void deleteState(String type, String id) {
        endpoints.run(Operation.ENTITIES_DELETE_STATE.with(type, id));
    }

    /** Delivers a dead letter again. */
    public void requeue(String messageId) {
        endpoints.run(Operation.DEAD_LETTERS_REQUEUE.with(messageId));
    }

    /** Deletes a stored message if it is in the given state. */
    public void drop(String messageId, StoredMessage.State state) {
        endpoints.run(Operation.DEAD_LETTERS_DROP.with(messageId, state.name()));
    }

    /** Deletes a dead letter, unless it has been requeued. */
    public void drop(String messageId) {
        endpoints.run(Operation.DEAD_LETTERS_DROP.with(messageId));
    }

    /** Runs {@link #rollingRestart(Consumer, Consumer)} without reports of progress. */
    public void rollingRestart(Consumer<String> restart) throws InterruptedException {
        rollingRestart(restart, _ -> {});
    }

    /**
     * Restarts all members, one at a time: unready ones first, and the main group's leader last. For each, it checks
     * that every group can spare the node, drains it, calls the action, and waits until a new process is ready. It
     * stops at the first failure. The client needs the address of every member.
     *
     * @param restart restarts the node with the given id, or throws
     * @param progress receives a line for each step
     * @throws InterruptedException if the thread is interrupted
     */
    public void rollingRestart(Consumer<String> restart, Consumer<String> progress) throws InterruptedException {
        new RollingRestart(endpoints, progress).run(restart);
    }

    /**
     * {@return an internal object of this client} Only Muster's own modules know the types, which may change in any
     * release.
     *
     * @param <T> its type
     * @param type its class
     * @throws ClassCastException if there is no such object
     */
    public <T> T unwrap(Class<T> type) {
        return type.cast(endpoints);
    }

    /** Closes the connections; calls in progress fail. */
    @Override
    public void close() {
        endpoints.http().shutdownNow();
    }
}
