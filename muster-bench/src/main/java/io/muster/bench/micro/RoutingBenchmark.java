package io.muster.bench.micro;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.extension.MusterExtension;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.read.ReadOptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Compares a local read through a bean with the same read on the plain API; the difference is the routing. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(jvmArgsAppend = {"-Dmuster.data.dir=memory:", "-Dmuster.node.host=127.0.0.1", "-Dmuster.node.port=0"})
public class RoutingBenchmark {
    private static final ReadOptions LOCAL = ReadOptions.of(Consistency.LOCAL, Duration.ofSeconds(10));

    /** The bean. */
    @Replicated
    public static class Counter {
        private int count;

        /** Adds one. */
        @Write
        public void add() {
            count++;
        }

        /** Returns this replica's count. */
        @Read(Consistency.LOCAL)
        public int count() {
            return count;
        }
    }

    private final WeldContainer container = new Weld()
            .disableDiscovery()
            .addExtension(new MusterExtension())
            .addBeanClasses(Counter.class)
            .initialize();
    private final Counter counter = container.select(Counter.class).get();
    private final Group group =
            container.select(ServiceRuntime.class).get().services().node().group(MusterNode.DEFAULT_GROUP);

    /** Starts a node, and waits until it serves calls. */
    public RoutingBenchmark() {
        counter.add();
    }

    /** Reads through the interceptors. */
    @Benchmark
    public int bean() {
        return counter.count();
    }

    /** Reads without them. */
    @Benchmark
    public int plain() {
        return group.read(LOCAL, () -> 1);
    }

    /** Stops the node. */
    @TearDown
    public void stop() {
        container.close();
    }
}
