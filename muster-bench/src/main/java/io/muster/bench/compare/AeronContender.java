package io.muster.bench.compare;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.aeron.samples.cluster.ClusterConfig;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Aeron Cluster with {@code fileSyncLevel=1}; the default of 0 does not sync. Its threads are shared and do not spin,
 * because three nodes share few cores. It has no read path, so reads go through the log.
 */
final class AeronContender implements Contender {
    /** Aeron uses UDP and derives five ports for each node from this offset to the first node's port. */
    private static final int PORT_OFFSET = 10;

    private static final long REST_NANOS = 20_000_000;
    private static final byte[] READ = {0};
    private static final List<String> HOSTS = Collections.nCopies(NodeSetup.NODES, NodeSetup.HOST);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Call(byte[] command, CompletableFuture<Long> result) {}

    private final Counter counter = new Counter();
    private final Queue<Call> unsent = new ConcurrentLinkedQueue<>();
    private final Queue<Call> sent = new ArrayDeque<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean resting;
    private final int portBase;
    private final String driverDirectory;
    private final Thread client =
            Thread.ofPlatform().name("aeron-client").daemon().unstarted(this::runClient);

    AeronContender(NodeSetup setup) {
        portBase = setup.ports().getFirst() + PORT_OFFSET;
        ClusterConfig config = ClusterConfig.create(
                0, setup.number(), HOSTS, HOSTS, portBase, setup.directory().toFile(), counter);
        // The driver's directory stays in shared memory, as Aeron recommends. Each start empties it.
        driverDirectory = config.mediaDriverContext().aeronDirectoryName();
        config.mediaDriverContext()
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idle())
                .dirDeleteOnStart(true)
                .publicationTermBufferLength(1 << 20)
                .ipcTermBufferLength(1 << 20);
        config.archiveContext().fileSyncLevel(1).catalogFileSyncLevel(1).idleStrategySupplier(this::idle);
        config.consensusModuleContext()
                .fileSyncLevel(1)
                .idleStrategySupplier(this::idle)
                .ingressChannel("aeron:udp?term-length=1m")
                .logChannel("aeron:udp?term-length=8m");
        config.clusteredServiceContext().idleStrategySupplier(this::idle);
        var driver = ClusteredMediaDriver.launch(
                config.mediaDriverContext(), config.archiveContext(), config.consensusModuleContext());
        var container = ClusteredServiceContainer.launch(config.clusteredServiceContext());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            container.close();
            driver.close();
        }));
    }

    private IdleStrategy idle() {
        IdleStrategy active =
                new BackoffIdleStrategy(0, 2, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(500));
        return new IdleStrategy() {
            @Override
            public void idle(int work) {
                if (work > 0) {
                    reset();
                } else {
                    idle();
                }
            }

            @Override
            public void idle() {
                if (resting) {
                    LockSupport.parkNanos(REST_NANOS);
                } else {
                    active.idle();
                }
            }

            @Override
            public void reset() {
                active.reset();
            }
        };
    }

    @Override
    public void rest(boolean now) {
        resting = now;
    }

    @Override
    public boolean leads() {
        return counter.leads;
    }

    @Override
    public long applied() {
        return counter.count.get();
    }

    @Override
    public CompletableFuture<?> writeAsync(byte[] command) {
        if (!started.get() && started.compareAndSet(false, true)) {
            client.start();
        }
        Call call = new Call(command, new CompletableFuture<>());
        unsent.add(call);
        LockSupport.unpark(client);
        return call.result;
    }

    @Override
    public CompletableFuture<?> readAsync() {
        return writeAsync(READ);
    }

    /** One session carries all calls of this process, and its replies arrive in order. */
    private void runClient() {
        AeronCluster.Context context = new AeronCluster.Context()
                .aeronDirectoryName(driverDirectory)
                .ingressChannel("aeron:udp?term-length=1m")
                .ingressEndpoints(
                        ClusterConfig.ingressEndpoints(HOSTS, portBase, ClusterConfig.CLIENT_FACING_PORT_OFFSET))
                .egressChannel("aeron:udp?endpoint=" + NodeSetup.HOST + ":0")
                .messageTimeoutNs(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS))
                .egressListener((session, time, buffer, offset, length, header) ->
                        sent.remove().result.complete(buffer.getLong(offset)));
        IdleStrategy idle = idle();
        UnsafeBuffer buffer = new UnsafeBuffer();
        try (AeronCluster cluster = AeronCluster.connect(context)) {
            for (long keptAlive = System.nanoTime(); !cluster.isClosed(); ) {
                int work = cluster.pollEgress();
                for (Call call = unsent.peek(); call != null; call = unsent.peek(), work++) {
                    buffer.wrap(call.command);
                    if (cluster.offer(buffer, 0, call.command.length) < 0) {
                        break;
                    }
                    sent.add(unsent.remove());
                }
                if (System.nanoTime() - keptAlive > TimeUnit.SECONDS.toNanos(1) && cluster.sendKeepAlive()) {
                    keptAlive = System.nanoTime();
                }
                idle.idle(work);
            }
        }
    }

    private final class Counter implements ClusteredService {
        private final AtomicLong count = new AtomicLong();
        private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Long.BYTES]);
        private final IdleStrategy idle = idle();
        private volatile boolean leads;

        @Override
        public void onSessionMessage(
                ClientSession session, long time, DirectBuffer buffer, int offset, int length, Header header) {
            reply.putLong(0, length == READ.length ? count.get() : count.incrementAndGet());
            idle.reset();
            while (session.offer(reply, 0, Long.BYTES) < 0 && !session.isClosing()) {
                idle.idle();
            }
        }

        @Override
        public void onRoleChange(Cluster.Role role) {
            leads = role == Cluster.Role.LEADER;
        }

        @Override
        public void onStart(Cluster cluster, @Nullable Image snapshot) {}

        @Override
        public void onSessionOpen(ClientSession session, long time) {}

        @Override
        public void onSessionClose(ClientSession session, long time, CloseReason reason) {}

        @Override
        public void onTimerEvent(long id, long time) {}

        @Override
        public void onTakeSnapshot(ExclusivePublication snapshot) {}

        @Override
        public void onTerminate(Cluster cluster) {}
    }
}
