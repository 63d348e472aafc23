package io.muster.service.workflow.internal.journal;

import io.muster.Host;
import io.muster.service.BelowFloor;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.WorkflowEngineContractFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The scripted workflow on three simulated nodes with one shard, and what those nodes log and count. */
abstract class JournalFixture extends WorkflowEngineContractFixture {
    private static final Logger LOG = Logger.getLogger("io.muster.service");

    final Map<String, String> properties = new TreeMap<>(Map.of("muster.shards", "1"));
    private final List<LogRecord> logged = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            logged.add(line);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };
    ServiceCluster cluster;
    int version = 1;
    boolean memberAbsent;
    private String firstState;
    Consumer<Services> deployment = services -> {};

    @Override
    protected Workflows open() {
        cluster = new ServiceCluster(
                1,
                properties,
                shard -> firstState == null ? shard : BelowFloor.loaded(shard, firstState),
                services -> {
                    register(
                            services.workflowRegistry(),
                            version,
                            services.node().host());
                    deployment.accept(services);
                },
                Service.WORKFLOWS);
        if (firstState != null) {
            // The recording has taken less time.
            cluster.sim().ids().forEach(id -> cluster.sim().clockOffset(id, Duration.ofMinutes(1)));
        }
        if (memberAbsent) {
            cluster.sim().crash("n3");
        }
        pass(Duration.ofSeconds(4));
        return cluster.on("n1").workflows();
    }

    @Override
    protected void pass(Duration time) {
        cluster.sim().runFor(time);
    }

    @Override
    protected Workflows callerOn(Host host) {
        return cluster.sim().ids().stream()
                .map(cluster::on)
                .filter(services -> services.node().host().equals(host))
                .findFirst()
                .orElseThrow()
                .workflows();
    }

    @BeforeEach
    void listen() {
        LOG.addHandler(handler);
    }

    @AfterEach
    void close() {
        LOG.removeHandler(handler);
        cluster.close();
    }

    /** Continues an execution from a state of {@link BelowFloor}, with the given code. */
    WorkflowHandle<String> restored(String state, String key, Script script) {
        scripts.put(key, script);
        for (String[] effect : BelowFloor.effects(state)) {
            effects.add(effect[0]);
            keys.add(effect[1]);
        }
        firstState = state;
        workflows = open();
        return workflows.handle(Scripted.class, key);
    }

    WorkflowHandle<String> restartAll(String key) {
        cluster.sim().ids().stream().filter(cluster.sim()::isRunning).toList().forEach(cluster.sim()::crash);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(Duration.ofSeconds(5));
        workflows = cluster.on("n1").workflows();
        return workflows.handle(Scripted.class, key);
    }

    long metric(String name) {
        return cluster.sim().ids().stream()
                .filter(cluster.sim()::isRunning)
                .flatMap(id -> cluster.on(id).node().metrics().entrySet().stream())
                .filter(metric -> metric.getKey().startsWith(name))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    List<LogRecord> logged(String code) {
        return logged.stream()
                .filter(line -> line.getMessage().startsWith(code))
                .toList();
    }

    /** Returns the number of committed entries of the shard. */
    long entries() {
        pass(Duration.ofMillis(300));
        return cluster.on("n1").node().glance("muster-shard-0").commitIndex();
    }
}
