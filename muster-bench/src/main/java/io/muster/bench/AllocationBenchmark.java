package io.muster.bench;

import com.sun.management.ThreadMXBean;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jboss.weld.environment.se.WeldContainer;

/** Counts the bytes that a single node allocates for a bean's write, the container and the caller included. */
public final class AllocationBenchmark {
    private static final int CALLERS = 64;
    private static final int WRITES = 2_000;
    private static final int ROUNDS = 7;

    private AllocationBenchmark() {}

    /** A bean that counts its writes. */
    @Replicated
    public static class Counter {
        private long count;

        /** Returns the number of writes so far. */
        @Write
        public long add(byte[] command) {
            return ++count;
        }
    }

    /** Runs the benchmark. Its node keeps the log in memory. */
    public static void main(String[] args) throws Exception {
        Map<String, String> properties = Map.of(
                "muster.preset", "testing",
                "muster.node.id", "n1",
                "muster.node.host", "127.0.0.1",
                "muster.node.port", "0",
                "muster.data.dir", "memory:");
        try (WeldContainer container = BeanCluster.start(properties, new Class<?>[] {Counter.class})) {
            Counter counter = container.select(Counter.class).get();
            Rounds.warmUp("writes", () -> round(counter));
            List<Double> bytes = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                bytes.add(round(counter));
            }
            System.out.println("bytes for each write: " + Rounds.summary(bytes));
        }
    }

    private static double round(Counter counter) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] command = new byte[16];
        long before = threads.getTotalThreadAllocatedBytes();
        long first = counter.add(command);
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CALLERS; i++) {
                callers.execute(() -> {
                    for (int write = 0; write < WRITES; write++) {
                        counter.add(command);
                    }
                });
            }
        }
        long applied = counter.add(command) - first - 1;
        if (applied != CALLERS * WRITES) {
            throw new IllegalStateException(applied + " of " + CALLERS * WRITES + " writes were applied");
        }
        return (threads.getTotalThreadAllocatedBytes() - before) / (double) applied;
    }
}
