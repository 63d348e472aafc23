package io.muster.node;

import static io.muster.node.fixture.Cluster.GROUP;
import static io.muster.node.fixture.Cluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.WriteOptions;
import io.muster.duty.Duty;
import io.muster.duty.WakeSignal;
import io.muster.duty.Worker;
import io.muster.log.FileDevice;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Journal;
import io.muster.node.fixture.WithCluster;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.node.threads.NodeEnvironment;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.read.SessionToken;
import io.muster.read.SessionTokenException;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pauses one thread in mid-operation while the others run. The simulator cannot, because its iterations are atomic. */
@Tag("deep")
class LateThreadsTest extends WithCluster {
    private final Journal journal = new Journal();
    private final List<RunningNode> nodes = new ArrayList<>();
    private final CompletableFuture<Boolean> recover = soon();

    private static <T> CompletableFuture<T> soon() {
        return new CompletableFuture<T>().orTimeout(Timeouts.scale(2), TimeUnit.MINUTES);
    }

    private RunningNode start(NodeEnvironment environment) {
        RunningNode node = new NodeAssembly(
                        cluster.config(0), Map.of(GROUP, journal), cluster.kinds, 0, environment, Storage.STANDARD)
                .start();
        nodes.add(node);
        return node;
    }

    private RunningNode startWithKinds(NodeEnvironment environment) {
        cluster = Cluster.of(directory, 1);
        cluster.kinds = Map.of("journal", Journal::new);
        RunningNode node = start(environment);
        node.awaitLeader(GROUP, TIMEOUT);
        return node;
    }

    private static long write(Group group) {
        return group.call(new byte[1], WriteOptions.of(TIMEOUT)).index();
    }

    /** Returns a proxy that runs an action just before the named method returns. */
    private static <T> T after(Class<T> type, T real, String name, Runnable meanwhile) {
        return around(type, real, name, () -> {}, meanwhile);
    }

    private static <T> T around(Class<T> type, T real, String name, Runnable before, Runnable meanwhile) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (any, method, given) -> {
            if (!method.getName().equals(name)) {
                return method.invoke(real, given);
            }
            before.run();
            Object result = method.invoke(real, given);
            meanwhile.run();
            return result;
        }));
    }

    @AfterEach
    void close() {
        recover.complete(true);
        journal.gate.countDown();
        nodes.forEach(RunningNode::close);
    }

    @Test
    void theDataDirectoryStaysLockedAfterShutdownUntilABlockedStateMachineThreadEnds() {
        cluster = Cluster.of(directory, 1).with("muster.shutdown.timeout", "1s");
        CompletableFuture<Boolean> free = soon();
        RunningNode node = start(new NodeEnvironment() {
            @Override
            public Runnable lock(Path at) {
                return () -> free.complete(true);
            }
        });
        write(node.group(GROUP));
        var _ = node.group(GROUP).submit("block".getBytes(StandardCharsets.UTF_8), WriteOptions.of(TIMEOUT));
        Await.until("it is being applied", journal::blocked);
        node.close();
        assertFalse(free.isDone(), "the applier may still write a snapshot");
        journal.gate.countDown();
        Await.until("the directory is free", free::isDone);
    }

    @Test
    void aDelayedWriteFromAClosedNodeDoesNotChangeTheMetadataFile() {
        cluster = Cluster.of(directory, 2).with("muster.shutdown.timeout", "2s");
        CompletableFuture<Runnable> page = soon();
        RunningNode node = start(new NodeEnvironment() {
            @Override
            public void run(String name, Runnable task) {
                if (name.equals("muster-metadata")) {
                    page.complete(task);
                } else {
                    REAL.run(name, task);
                }
            }
        });
        cluster.start(1);
        Runnable late = page.join();
        cluster.stop(1);
        node.close();
        start(NodeEnvironment.REAL).close();
        var before = NodeMetadataFile.peek(new FileDevice(cluster.data(0)));
        late.run();
        assertEquals(before, NodeMetadataFile.peek(new FileDevice(cluster.data(0))));
    }

    @Test
    void stopWaitsForAPendingMetadataWrite() {
        cluster = Cluster.of(directory, 2);
        CompletableFuture<Runnable> page = soon();
        RunningNode node = start(new NodeEnvironment() {
            @Override
            public void run(String name, Runnable task) {
                if (!name.equals("muster-metadata") || !page.complete(task)) {
                    REAL.run(name, task);
                }
            }

            @Override
            public void park(Object blocker, long nanos) {
                if (recover.complete(true)) {
                    page.join().run();
                }
                REAL.park(blocker, nanos);
            }
        });
        var alone = NodeMetadataFile.peek(new FileDevice(cluster.data(0)));
        cluster.start(1);
        page.join();
        node.close();
        assertNotEquals(alone, NodeMetadataFile.peek(new FileDevice(cluster.data(0))), "it remembers whom it has met");
    }

    @Test
    void callsWorkOnceALeaderIsKnownEvenBeforeStartupReturns() {
        cluster = Cluster.of(directory, 2).bare();
        RunningNode node = start(new NodeEnvironment() {
            @Override
            public Worker worker(Duty duty, WakeSignal wakeSignal, Consumer<Throwable> onFailure) {
                Worker worker = REAL.worker(duty, wakeSignal, onFailure);
                return duty instanceof NodeLoop ? after(Worker.class, worker, "start", recover::join) : worker;
            }
        });
        cluster.start(1);
        node.awaitLeader(GROUP, TIMEOUT);
        write(node.group(GROUP));
        assertEquals(1, cluster.get(1).read().size());
    }

    @Test
    void discardingADeletedGroupsSessionTokenDoesNotLoseTheTokenOfAConcurrentWrite() {
        RunningNode node = startWithKinds(NodeEnvironment.REAL);
        ClientSession session = ClientSession.begin();
        write(node.administration().createGroup("g", "journal", TIMEOUT).in(session));
        node.administration().deleteGroup("g", TIMEOUT);
        Group recreated = node.administration().createGroup("g", "journal", TIMEOUT);
        AtomicLong written = new AtomicLong(-1);
        recreated.in(after(ClientSession.class, session, "token", () -> written.set(write(recreated.in(session)))));
        assertEquals(written.get(), session.index("g"));
    }

    @Test
    void discardingAForgedSessionTokenKeepsAValidOneStoredConcurrently() {
        Group group = startWithKinds(NodeEnvironment.REAL).group(GROUP);
        ClientSession session = ClientSession.begin();
        write(group.in(session));
        SessionToken real = session.token(GROUP).orElseThrow();
        SessionToken madeUp = new SessionToken(real.cluster(), GROUP, Long.MAX_VALUE);
        // Each time the slow request reads the token, a concurrent request replaces it with a valid one.
        Group slow = group.in(around(ClientSession.class, session, "token", () -> session.saw(madeUp), () -> {
            session.forget(madeUp);
            session.saw(real);
        }));
        assertThrows(
                SessionTokenException.class, () -> slow.read(ReadOptions.of(Consistency.SESSION, TIMEOUT), () -> 1));
        assertEquals(real.index(), session.index(GROUP));
    }
}
