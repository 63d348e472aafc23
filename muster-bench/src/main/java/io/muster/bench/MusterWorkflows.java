package io.muster.bench;

import io.muster.cdi.Activity;
import io.muster.cdi.Workflow;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** The workflows of {@link WorkflowBenchmark} as beans on three nodes. */
final class MusterWorkflows implements WorkflowRunner {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final BeanCluster cluster;
    private final List<Workflows> nodes;

    /** The trivial step. */
    @ApplicationScoped
    public static class Adder {
        /** Called by the container. */
        public Adder() {}

        /** Returns the next number. */
        @Activity
        public int next(int value) {
            return value + 1;
        }

        /** Returns the next number, as a pure step. */
        @Activity(pure = true)
        public int nextPure(int value) {
            return value + 1;
        }
    }

    /** The retention is short, so that closed executions neither fill the shards nor count as heap of open ones. */
    @Workflow(name = "steps", retention = "1s")
    static class Steps implements WorkflowCode<Integer, Integer> {
        private final Adder adder;

        @Inject
        Steps(Adder adder) {
            this.adder = adder;
        }

        @Override
        public Integer run(Integer first, WorkflowContext wf) {
            int value = first;
            for (int i = 0; i < STEPS; i++) {
                value = adder.next(value);
            }
            return value;
        }
    }

    @Workflow(name = "pure-steps", retention = "1s")
    static class PureSteps implements WorkflowCode<Integer, Integer> {
        private final Adder adder;

        @Inject
        PureSteps(Adder adder) {
            this.adder = adder;
        }

        @Override
        public Integer run(Integer first, WorkflowContext wf) {
            int value = first;
            for (int i = 0; i < STEPS; i++) {
                value = adder.nextPure(value);
            }
            return value;
        }
    }

    @Workflow(name = "sleeper")
    static class Sleeper implements WorkflowCode<Integer, Integer> {
        @Override
        public Integer run(Integer input, WorkflowContext wf) {
            wf.sleep(Duration.ofDays(3));
            return input;
        }
    }

    MusterWorkflows(Path directory) {
        cluster = new BeanCluster(directory, Adder.class, Steps.class, PureSteps.class, Sleeper.class);
        nodes = cluster.all(Workflows.class);
    }

    /** Spreads the callers over the nodes, as a load balancer does. */
    private Workflows node(String key) {
        return nodes.get(Math.floorMod(key.hashCode(), nodes.size()));
    }

    @Override
    public String name() {
        return "Muster";
    }

    @Override
    public int run(String key) throws InterruptedException, TimeoutException {
        return node(key).execute(Steps.class, key, 0, TIMEOUT);
    }

    /** Returns a runner of pure steps on the same nodes. Closing it leaves them running. */
    WorkflowRunner pure() {
        return new WorkflowRunner() {
            @Override
            public String name() {
                return "Muster, pure steps";
            }

            @Override
            public int run(String key) throws InterruptedException, TimeoutException {
                return node(key).execute(PureSteps.class, key, 0, TIMEOUT);
            }

            @Override
            public void close() {}
        };
    }

    /** Starts a workflow that stays open. */
    void open(String key) {
        node(key).start(Sleeper.class, key, 0);
    }

    /** Returns whether every replica holds this many waiting executions, and no others. */
    boolean holdsOnly(long waiting) {
        return cluster.all(ServiceRuntime.class).stream()
                .map(runtime -> runtime.services().node().metrics())
                .allMatch(metrics -> sum(metrics, "muster_workflows{") == waiting
                        && sum(metrics, "muster_workflows{state=\"waiting\"") == waiting);
    }

    private static long sum(Map<String, Long> metrics, String prefix) {
        return metrics.entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
