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
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** SOFAJRaft with its default log in RocksDB, {@code sync=true} and no snapshots. */
final class JRaftContender extends StateMachineAdapter implements Contender {
    private static final int BATCH = 256;

    private final AtomicLong count = new AtomicLong();
    private final Node node;
    private volatile boolean leads;

    JRaftContender(NodeSetup setup) {
        System.setProperty("logging.path", setup.directory().toString());
        NodeOptions options = new NodeOptions();
        options.setFsm(this);
        options.setLogUri(setup.directory().resolve("log").toString());
        options.setRaftMetaUri(setup.directory().resolve("meta").toString());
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
            count.incrementAndGet();
            Closure done = entries.done();
            if (done != null) {
                done.run(Status.OK());
            }
            entries.next();
        }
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
