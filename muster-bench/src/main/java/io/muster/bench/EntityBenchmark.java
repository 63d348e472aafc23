package io.muster.bench;

import io.muster.LargeMap;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.Rpc;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares persisted entity calls with the writes of a replicated bean, in interleaved rounds.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class EntityBenchmark {
    private static final int CALLERS = 256;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The entity: a saved sum. */
    public interface Sum {
        /** Adds to the sum and returns it. */
        @Rpc(persisted = true)
        long add(long value);
    }

    @ClusterEntity(name = "sum")
    static class SumEntity implements Sum {
        private final EntityContext self;

        @Inject
        SumEntity(EntityContext self) {
            this.self = self;
        }

        @Override
        public long add(long value) {
            long sum = self.state(Long.class).orElse(0L) + value;
            self.save(sum);
            return sum;
        }
    }

    /** The baseline: a bean that does what the entities do. */
    @Replicated
    public static class Plain {
        private final Map<String, Long> sums = new LargeMap<>();

        /** Called by the container. */
        public Plain() {}

        /** Adds to a sum and returns it. */
        @Write
        public long add(String id, long value) {
            return sums.merge(id, value, Long::sum);
        }
    }

    @Dependent
    static class Client {
        final Entities<Sum> sums;

        @Inject
        Client(Entities<Sum> sums) {
            this.sums = sums;
        }
    }

    private EntityBenchmark() {}

    /**
     * Runs the comparison and prints each round and the median.
     *
     * @param arguments as described for the class
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 1 || !Stream.of(arguments).skip(1).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: EntityBenchmark DIRECTORY [ROUNDS [SECONDS]]");
            System.exit(2);
        }
        Path root = Path.of(arguments[0], "entities-" + System.currentTimeMillis());
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
        Duration length = Duration.ofSeconds(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3);
        try (BeanCluster cluster = new BeanCluster(root, Plain.class, SumEntity.class, Client.class)) {
            compare(cluster.all(Client.class), cluster.all(Plain.class), rounds, length);
        }
    }

    private static void compare(List<Client> clients, List<Plain> beans, int rounds, Duration length) throws Exception {
        // In both cases the callers are spread over the nodes, as behind a load balancer.
        IntFunction<Runnable> entity = caller -> {
            Sum sum = clients.get(caller % 3)
                    .sums
                    .ref("sum-" + caller)
                    .timeout(TIMEOUT)
                    .client();
            return () -> sum.add(1);
        };
        IntFunction<Runnable> plain = caller -> {
            Plain bean = beans.get(caller % 3);
            String id = "sum-" + caller;
            return () -> bean.add(id, 1);
        };
        Rounds.warmUp("the bean", () -> load(plain, Duration.ofSeconds(1)));
        Rounds.warmUp("the entities", () -> load(entity, Duration.ofSeconds(1)));
        List<Double> ratios = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            boolean entityFirst = round % 2 == 0;
            long first = load(entityFirst ? entity : plain, length);
            long second = load(entityFirst ? plain : entity, length);
            long calls = entityFirst ? first : second;
            long writes = entityFirst ? second : first;
            ratios.add((double) calls / writes);
            System.out.printf(
                    Locale.ROOT,
                    "round %d: %d persisted calls, %d bean writes, ratio %.3f%n",
                    round,
                    calls,
                    writes,
                    ratios.getLast());
        }
        System.out.println("persisted calls / bean writes: " + Rounds.summary(ratios));
    }

    private static long load(IntFunction<Runnable> callers, Duration length) {
        long end = System.nanoTime() + length.toNanos();
        LongAdder count = new LongAdder();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, CALLERS)
                    .mapToObj(callers)
                    .map(call -> CompletableFuture.runAsync(
                            () -> {
                                for (; System.nanoTime() - end < 0; count.increment()) {
                                    call.run();
                                }
                            },
                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return count.sum();
    }
}
