package io.muster.node;

import io.muster.Administration;
import io.muster.BulkResult;
import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.Conditions;
import io.muster.Group;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Requests;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.codes.NodeCodes;
import io.muster.duty.Duty;
import io.muster.duty.WakeSignal;
import io.muster.duty.Worker;
import io.muster.node.bootstrap.StartupPhase;
import io.muster.node.client.Watches;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.NodeStorage;
import io.muster.node.telemetry.NodeLogger;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.spi.RunningNode;
import io.muster.spi.Telemetry;
import io.muster.transport.Transport;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node that must hear from its peers before it can open its log.
 *
 * <p>It is not ready, and refuses calls. While it forms a cluster of listed peers, a blocking call waits within its
 * timeout instead, as it would for a leader. When its {@link StartupPhase} ends, it delegates to the running node.
 */
final class StartingNode implements RunningNode {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long POLL_NANOS = 50_000_000L;

    private final NodeAssembly assembly;
    private final Transport transport;
    private final StartupPhase startupPhase;
    private final Worker worker;
    private volatile @Nullable RunningNode opened;
    private volatile @Nullable String failure;
    private volatile String missing;
    private volatile boolean closing;
    // Open unless blocking calls wait.
    private final CountDownLatch formation;

    StartingNode(NodeAssembly assembly, Transport transport, StartupPhase startupPhase) {
        this.assembly = assembly;
        this.transport = transport;
        this.startupPhase = startupPhase;
        this.missing = startupPhase.waitReason();
        this.formation = new CountDownLatch(
                startupPhase.formsListedPeers() && !assembly.environment().isSimulated() ? 1 : 0);
        WakeSignal wakeSignal = new WakeSignal();
        wakeSignal.wakeBy(transport::wakeup);
        this.worker = assembly.environment().worker(new StartupDuty(), wakeSignal, this::fail);
    }

    StartingNode begin() {
        LOG.log(Level.INFO, () -> "node " + id() + ": " + missing);
        watches()
                .forEach(
                        each -> each.setView(() -> String.valueOf(notReady(null).getMessage())));
        worker.start();
        return this;
    }

    private void fail(Throwable thrown) {
        LOG.log(Level.ERROR, () -> NodeCodes.NOT_READY + " node " + id() + " could not start", thrown);
        failure = thrown instanceof MusterException ours
                ? String.valueOf(ours.getMessage())
                : NodeCodes.THREAD_FAILED + " " + thrown;
        formation.countDown();
        watches().forEach(each -> each.close(notReady(null)));
    }

    /**
     * Waits for the running node, and returns what is left of the timeout.
     *
     * @throws NotReadyException if the node does not run by then
     */
    private Duration awaitOpened(Duration timeout, @Nullable CommandId id) {
        if (opened != null) {
            return timeout;
        }
        long start = assembly.environment().nanoTime();
        try {
            boolean ended = formation.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            Duration left = timeout.minusNanos(assembly.environment().nanoTime() - start);
            if (!ended || opened == null || !left.isPositive()) {
                throw notReady(id);
            }
            return left;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw notReady(id);
        }
    }

    private WriteOptions awaitOpened(WriteOptions options) {
        return opened != null ? options : options.withTimeout(awaitOpened(options.timeout(), options.commandId()));
    }

    private ReadOptions awaitOpened(ReadOptions options) {
        if (opened != null) {
            return options;
        }
        Duration left = awaitOpened(options.timeout(), null);
        return options.maxStaleness()
                .map(bound -> ReadOptions.bounded(bound, left))
                .orElseGet(() -> ReadOptions.of(options.level(), left));
    }

    private Collection<Watches> watches() {
        return assembly.watches().values();
    }

    @Override
    public String id() {
        return assembly.config().node().id();
    }

    @Override
    public List<String> groups() {
        RunningNode node = opened;
        return node != null
                ? node.groups()
                : assembly.groupNames().stream()
                        .filter(name -> !name.equals(GroupIds.CATALOG_NAME))
                        .toList();
    }

    NotReadyException notReady(@Nullable CommandId id) {
        Phase phase = failure != null ? Phase.HALTED : closing ? Phase.STOPPED : Phase.STARTING;
        return new NotReadyException(phase, failure != null ? String.valueOf(failure) : missing, id);
    }

    @Override
    public Group group(String name) {
        RunningNode node = opened;
        if (node != null) {
            return node.group(name);
        }
        require(name);
        return new PendingGroup(name, null);
    }

    private void require(String name) {
        if (assembly.groupNames().contains(name)) {
            return;
        }
        if (assembly.createsGroups()) {
            throw notReady(null);
        } else {
            throw new IllegalArgumentException("this node has no group '" + name + "', only " + groups());
        }
    }

    @Override
    public ClusterStatus status(String group) {
        RunningNode node = opened;
        return node != null ? node.status(group) : startingStatus(group);
    }

    @Override
    public ClusterStatus glance(String group) {
        RunningNode node = opened;
        return node != null ? node.glance(group) : startingStatus(group);
    }

    private ClusterStatus startingStatus(String group) {
        require(group);
        String reason = String.valueOf(notReady(null).getMessage());
        return new ClusterStatus(
                id(),
                assembly.config().node().clusterName(),
                group,
                notReady(null).phase(),
                "FOLLOWER",
                0,
                null,
                List.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                -1,
                0,
                0,
                0,
                0,
                reason,
                failure,
                null);
    }

    @Override
    public long leadingTerm(String group) {
        RunningNode node = opened;
        return node == null ? 0 : node.leadingTerm(group);
    }

    @Override
    public String awaitLeader(String group, Duration timeout) {
        RunningNode node = opened;
        return node != null ? node.awaitLeader(group, timeout) : watches(group).awaitLeader(timeout);
    }

    @Override
    public Conditions when(String group) {
        RunningNode node = opened;
        return node != null ? node.when(group) : watches(group);
    }

    private Watches watches(String group) {
        require(group);
        return Objects.requireNonNull(assembly.watches().get(group));
    }

    @Override
    public Host host() {
        return assembly.host();
    }

    @Override
    public Administration administration() {
        RunningNode node = opened;
        if (node == null) {
            throw notReady(null);
        }
        return node.administration();
    }

    @Override
    public Requests requests() {
        return assembly.requests();
    }

    @Override
    public AutoCloseable listen(Consumer<ClusterEvent> listener) {
        return assembly.events().listen(listener);
    }

    @Override
    public SortedMap<String, Long> metrics() {
        RunningNode node = opened;
        return node == null ? new TreeMap<>(assembly.metrics().values()) : node.metrics();
    }

    @Override
    public Map<String, List<String>> claims(String nodeId) {
        return assembly.network().claims(nodeId);
    }

    @Override
    public Telemetry telemetry() {
        return assembly.telemetry();
    }

    /**
     * Publishes a {@code NodeBegun} event for each group, to tell listeners that the node now runs. A listener may call
     * the node at once, so {@link #opened} must be set first; otherwise the call would be refused.
     */
    private void publishBegun(RunningNode node) {
        for (String group : node.groups()) {
            long term = node.glance(group).term();
            assembly.events().publish(new ClusterEvent.NodeBegun(group, term, id()));
        }
    }

    @Override
    public void prepareToClose() {
        formation.countDown();
        RunningNode node = opened;
        if (node != null) {
            node.prepareToClose();
        }
    }

    @Override
    public void close() {
        closing = true;
        formation.countDown();
        worker.stop();
        // The worker may be opening the node. If it misses the deadline, it closes that node itself.
        if (!worker.join(assembly.config().shutdownTimeout().toNanos())) {
            LOG.log(
                    Level.WARNING,
                    () -> NodeCodes.NOT_READY + " node " + id() + " is still reading its data and stops afterwards");
        }
        RunningNode node = opened;
        if (node != null) {
            node.close();
        } else {
            assembly.network().close();
            watches().forEach(each -> each.close(notReady(null)));
        }
    }

    /**
     * The loop that runs while a starting node waits for its peers, for example to form a cluster. When the wait is
     * over, the loop creates the running node and stops.
     */
    private final class StartupDuty implements Duty {
        private boolean listens = true;

        @Override
        public String name() {
            return "muster-loop";
        }

        @Override
        public int doWork(long nowNanos) {
            if (closing || !listens) {
                return 0;
            }
            try {
                Optional<NodeStorage.Origin> origin = startupPhase.poll(nowNanos);
                missing = startupPhase.waitReason();
                watches().forEach(Watches::evaluate);
                if (origin.isPresent()) {
                    // Frees the port for the running node.
                    close();
                    RunningNode node = closing ? null : assembly.form(origin.get(), formed -> opened = formed);
                    opened = node;
                    formation.countDown();
                    if (node != null && closing) {
                        node.close();
                    } else if (node != null) {
                        publishBegun(node);
                    }
                }
            } catch (RuntimeException e) {
                close();
                fail(e);
            }
            if (!listens) {
                worker.stop();
            }
            return 0;
        }

        @Override
        public void idle(long nowNanos) {
            if (listens) {
                transport.poll(POLL_NANOS, startupPhase);
            }
        }

        @Override
        public void close() {
            if (listens) {
                listens = false;
                transport.close();
            }
        }
    }

    /** A group handle that refuses calls until the node runs, and then delegates to the real group. */
    private final class PendingGroup implements Group {
        private final String name;
        private final @Nullable ClientSession session;

        PendingGroup(String name, @Nullable ClientSession session) {
            this.name = name;
            this.session = session;
        }

        private Group real() {
            RunningNode node = opened;
            if (node == null) {
                throw notReady(null);
            }
            Group group = node.group(name);
            return session == null ? group : group.in(session);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isLocal() {
            return opened == null || real().isLocal();
        }

        @Override
        public CommandId newCommand() {
            return real().newCommand();
        }

        @Override
        public CompletableFuture<CommandResult> submit(byte[] command, WriteOptions options) {
            return opened == null
                    ? CompletableFuture.failedFuture(notReady(options.commandId()))
                    : real().submit(command, options);
        }

        @Override
        public CommandResult call(byte[] command, WriteOptions options) {
            WriteOptions left = awaitOpened(options);
            return real().call(command, left);
        }

        @SuppressWarnings("TypeParameterUnusedInFormals") // the result type is known to the caller
        @Override
        public <R extends @Nullable Object> R write(Object command, Duration timeout) {
            Duration left = awaitOpened(timeout, null);
            return real().write(command, left);
        }

        @Override
        public <R extends @Nullable Object> CompletableFuture<R> writeAsync(Object command, Duration timeout) {
            return opened == null
                    ? CompletableFuture.failedFuture(notReady(null))
                    : real().writeAsync(command, timeout);
        }

        @Override
        public <T extends @Nullable Object> T read(ReadOptions options, Supplier<T> query) {
            ReadOptions left = awaitOpened(options);
            return real().read(left, query);
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> readAsync(ReadOptions options, Supplier<T> query) {
            return opened == null ? CompletableFuture.failedFuture(notReady(null)) : real().readAsync(options, query);
        }

        @Override
        public CompletableFuture<BulkResult<byte[]>> submitAll(List<byte[]> commands, WriteOptions options) {
            return opened == null
                    ? CompletableFuture.failedFuture(notReady(options.commandId()))
                    : real().submitAll(commands, options);
        }

        @Override
        public BulkResult<byte[]> callAll(List<byte[]> commands, WriteOptions options) {
            WriteOptions left = awaitOpened(options);
            return real().callAll(commands, left);
        }

        @Override
        public <R extends @Nullable Object> BulkResult<R> writeAll(List<?> commands, WriteOptions options) {
            WriteOptions left = awaitOpened(options);
            return real().writeAll(commands, left);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // the type of the answer is known to the caller
        public <A extends @Nullable Object> A query(ReadOptions options, Object query) {
            ReadOptions left = awaitOpened(options);
            return real().query(left, query);
        }

        @Override
        public <S> S machine(Class<S> type) {
            return real().machine(type);
        }

        @Override
        public Group in(ClientSession client) {
            return new PendingGroup(name, client);
        }

        @Override
        public CompletableFuture<Long> whenApplied(long index, Duration timeout) {
            return opened == null ? CompletableFuture.failedFuture(notReady(null)) : real().whenApplied(index, timeout);
        }

        @Override
        public AutoCloseable subscribe(Subscriber subscriber) {
            return watches(name).notices().subscribe(subscriber);
        }

        @Override
        public ClusterStatus status() {
            return StartingNode.this.status(name);
        }
    }
}
