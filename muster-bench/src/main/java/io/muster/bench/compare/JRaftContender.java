package io.muster.bench.compare;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * SOFAJRaft with its default log in RocksDB and {@code sync=true}. It takes snapshots only for {@link SnapshotLoad}.
 */
final class JRaftContender extends StateMachineAdapter implements Contender {
    private static final int BATCH = 256;
    private static final String FILE = "state";

    private final AtomicLong count = new AtomicLong();
    private final AtomicLong snapshots = new AtomicLong();
    private final Map<Integer, String> rows = SnapshotLoad.rows();
    private final Node node;
    private volatile boolean leads;

    JRaftContender(NodeSetup setup) {
        System.setProperty("logging.path", setup.directory().toString());
        NodeOptions options = new NodeOptions();
        options.setFsm(this);
        options.setLogUri(setup.directory().resolve("log").toString());
        options.setRaftMetaUri(setup.directory().resolve("meta").toString());
        if (SnapshotLoad.ENABLED) {
            options.setSnapshotUri(setup.directory().resolve("snapshots").toString());
        }
        options.setElectionTimeoutMs(3000);
        options.setInitialConf(JRaftUtils.getConfiguration(
                setup.forAll(i -> NodeSetup.HOST + ":" + setup.ports().get(i))));
        options.getRaftOptions().setSync(true);
        options.getRaftOptions().setApplyBatch(BATCH);
        // The default server would listen on all interfaces.
        RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(NodeSetup.HOST, setup.port(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        node = new RaftGroupService("comparison", new PeerId(NodeSetup.HOST, setup.port()), options, server).start();
    }

    @Override
    public void onLeaderStart(long term) {
        leads = true;
    }

    @Override
    public void onLeaderStop(Status status) {
        leads = false;
    }

    @Override
    public void onApply(Iterator entries) {
        while (entries.hasNext()) {
            if (count.incrementAndGet() % SnapshotLoad.INTERVAL == 0 && SnapshotLoad.ENABLED) {
                node.snapshot(status -> snapshots.addAndGet(status.isOk() ? 1 : 0));
            }
            Closure done = entries.done();
            if (done != null) {
                done.run(Status.OK());
            }
            entries.next();
        }
    }

    /** Captures the rows, and writes them on another thread, as Muster does. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        long saved = count.get();
        List<Map.Entry<Integer, String>> copy =
                rows.entrySet().stream().map(Map.Entry::copyOf).toList();
        Thread.ofPlatform().name("snapshot").start(() -> {
            try (FileOutputStream file =
                    new FileOutputStream(Path.of(writer.getPath(), FILE).toFile())) {
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file));
                SnapshotLoad.write(out, saved, copy);
                out.flush();
                file.getFD().sync();
                writer.addFile(FILE);
                done.run(Status.OK());
            } catch (IOException e) {
                done.run(new Status(RaftError.EIO, "%s", e));
            }
        });
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try (InputStream file = Files.newInputStream(Path.of(reader.getPath(), FILE))) {
            count.set(SnapshotLoad.read(new DataInputStream(new BufferedInputStream(file)), rows));
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long snapshots() {
        return snapshots.get();
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public long applied() {
        return count.get();
    }

    @Override
    public CompletableFuture<?> writeAsync(byte[] command) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        node.apply(new Task(ByteBuffer.wrap(command), status -> complete(result, status)));
        return result;
    }

    @Override
    public CompletableFuture<?> readAsync() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                complete(result, status);
            }
        });
        return result;
    }

    private void complete(CompletableFuture<Long> result, Status status) {
        if (status.isOk()) {
            result.complete(count.get());
        } else {
            result.completeExceptionally(new IllegalStateException(status.toString()));
        }
    }
}
