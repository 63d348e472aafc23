package io.muster.bench.alternatives;

import io.muster.cdi.Activity;
import io.muster.cdi.Cluster;
import io.muster.cdi.Job;
import io.muster.cdi.Workflow;
import io.muster.cdi.extension.MusterExtension;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.Jobs;
import io.muster.service.lock.Locks;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** One of three nodes in Weld, with the default limits and retention, and with its share of the callers. */
@Dependent
public class MusterWorker {
    @Inject
    Cluster cluster;

    @Inject
    Locks locks;

    @Inject
    Jobs jobs;

    @Inject
    Workflows workflows;

    @Inject
    @Named("map")
    ReplicatedMap<String, String> map;

    @Inject
    @Named("counter")
    ReplicatedCounter counter;

    @Inject
    @Named("cache")
    ReplicatedMap<String, String> cache;

    @Inject
    @Named("counts")
    ReplicatedMap<String, Long> counts;

    /** The job and the step. */
    @ApplicationScoped
    public static class Work {
        @Job
        public void run(long argument) {
            Worker.jobStarted();
        }

        @Activity
        public int step(int value) {
            return value + 1;
        }
    }

    /** The workflow. */
    @Workflow
    public static class Steps implements WorkflowCode<Integer, Integer> {
        @Inject
        Work work;

        @Override
        public Integer run(Integer input, WorkflowContext context) {
            int value = input;
            for (int i = 0; i < Worker.STEPS; i++) {
                value = work.step(value);
            }
            return value;
        }
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Worker worker = new Worker(args);
        node(worker.port, worker.number, 3, MusterWorker.class, Work.class, Steps.class)
                .select(MusterWorker.class)
                .get()
                .serve(worker);
    }

    /** Starts one of several nodes that have consecutive ports. */
    static WeldContainer node(int port, int number, int nodes, Class<?>... beans) {
        System.setProperty("muster.node.id", "n" + number);
        System.setProperty("muster.node.host", Processes.HOST);
        System.setProperty(
                "muster.peers",
                IntStream.range(0, nodes)
                        .mapToObj(n -> "n" + n + "=" + Processes.HOST + ":" + (port + n))
                        .collect(Collectors.joining(",")));
        System.setProperty("muster.tls.mode", "off");
        System.setProperty("muster.data.dir", "n" + number);
        return new Weld()
                .disableDiscovery()
                .addExtension(new MusterExtension())
                .addBeanClasses(beans)
                .initialize();
    }

    private void serve(Worker worker) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (!cluster.groups().stream()
                .allMatch(group -> cluster.glance(group).ready())) {
            if (System.nanoTime() - begin > Worker.TIMEOUT.toNanos()) {
                throw new IllegalStateException("the node is not ready");
            }
            Thread.sleep(100);
        }
        map.putAll(Worker.KEYS.stream().collect(Collectors.toMap(key -> key, _ -> Worker.VALUE)));
        worker.on(
                Load.LOCK,
                caller -> locks.lock(worker.lockOf(caller))
                        .acquire(Worker.TIMEOUT)
                        .close());
        worker.on(Load.INCREMENT, _ -> counter.increment());
        worker.on(Load.PUT, _ -> map.put(Worker.randomKey(), Worker.VALUE));
        worker.on(Load.GET, _ -> Worker.check(Worker.VALUE.equals(map.get(Worker.randomKey()))));
        worker.on(Load.HIT, _ -> cache.get(Worker.randomKey(), _ -> Worker.VALUE, Worker.LONG_TTL));
        worker.on(Load.MISS, _ -> cache.get(Worker.newKey(), _ -> Worker.VALUE, Worker.SHORT_TTL));
        worker.on(Load.COUNT, _ -> Worker.check(counts.increment(Worker.randomKey(), 1, Worker.LONG_TTL) > 0));
        worker.on(Load.JOB, caller -> jobs.enqueue(Work::run, (long) caller));
        worker.on(
                Load.WORKFLOW,
                _ -> Worker.check(
                        workflows.execute(Steps.class, UUID.randomUUID().toString(), 0, Worker.TIMEOUT)
                                == Worker.STEPS));
        worker.serve(() -> workflows.counts().stream()
                .mapToLong(WorkflowSearch.Count::count)
                .sum());
    }
}
