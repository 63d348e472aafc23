package io.muster.bench.compare;

import io.muster.ClusterEvent;
import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.extension.MusterExtension;
import io.muster.cdi.service.ServiceRuntime;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** A replicated bean in Weld, with the default configuration. */
final class BeanContender implements Contender {

    private final Counter counter;
    private final MusterNode node;
    private final AtomicLong snapshots = new AtomicLong();

    /** The replicated counter. */
    @Replicated
    public static class Counter {
        private final Map<Integer, String> rows = SnapshotLoad.rows();
        private long count;

        /** Adds one. */
        @Write
        public long add(byte[] command) {
            return ++count;
        }

        /** Returns the number of rows. */
        @Read(Consistency.LOCAL)
        public int rows() {
            return rows.size();
        }

        /** Returns the count of the group. */
        @Read
        public long current() {
            return count;
        }

        /** Returns this replica's count. */
        @Read(Consistency.LOCAL)
        public long count() {
            return count;
        }
    }

    BeanContender(NodeSetup setup) {
        String id = NodeSetup.id(setup.number());
        System.setProperty("muster.node.id", id);
        System.setProperty("muster.node.host", NodeSetup.HOST);
        System.setProperty("muster.peers", setup.musterPeers());
        System.setProperty("muster.tls.mode", "off");
        System.setProperty("muster.data.dir", setup.directory().toString());
        if (SnapshotLoad.ENABLED) {
            System.setProperty("muster.snapshot.entries", "" + SnapshotLoad.INTERVAL);
        }
        WeldContainer container = new Weld()
                .disableDiscovery()
                .addExtension(new MusterExtension())
                .addBeanClasses(Counter.class)
                .initialize();
        counter = container.select(Counter.class).get();
        node = container.select(ServiceRuntime.class).get().services().node();
        node.listen(event -> snapshots.addAndGet(event instanceof ClusterEvent.SnapshotTaken ? 1 : 0));
    }

    @Override
    public long snapshots() {
        return snapshots.get();
    }

    @Override
    public boolean leads() {
        return node.group(MusterNode.DEFAULT_GROUP).status().inLeaderRole();
    }

    @Override
    public long applied() {
        return counter.count();
    }

    @Override
    public void write(byte[] command) {
        counter.add(command);
    }

    @Override
    public void read() {
        counter.current();
    }

    @Override
    public CompletableFuture<?> writeAsync(byte[] command) {
        throw new UnsupportedOperationException("the bean is measured with blocking writes");
    }

    @Override
    public CompletableFuture<?> readAsync() {
        throw new UnsupportedOperationException("the bean is measured with blocking reads");
    }
}
