package io.muster.bench.alternatives;

import java.io.PrintStream;
import org.jboss.weld.environment.se.Weld;

/**
 * A service of one bean in Weld, which makes one write and then prints its CPU time in nanoseconds. The beans are
 * top-level classes, because the fingerprint of a nested bean would follow its outer class into the whole benchmark.
 */
public final class StartedService {
    private StartedService() {}

    /** Takes a port and the name of a {@link Product}. */
    public static void main(String[] args) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Worker.haltOnFailure();
        int port = Integer.parseInt(args[0]);
        int level = switch (Product.valueOf(args[1])) {
            case MUSTER ->
                MusterWorker.node(port, 0, 1, MusterStock.class)
                        .select(MusterStock.class)
                        .get()
                        .receive("bolt");
            case HAZELCAST -> withoutMuster(HazelcastStock.class).receive(port, "bolt");
            default -> withoutMuster(PlainStock.class).receive("bolt");
        };
        Worker.check(level == 1);
        answers.println(
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos());
        Runtime.getRuntime().halt(0);
    }

    private static <T> T withoutMuster(Class<T> bean) {
        return new Weld()
                .disableDiscovery()
                .addBeanClasses(bean)
                .initialize()
                .select(bean)
                .get();
    }
}
