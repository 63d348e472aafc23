package io.muster.service.workflow.internal.journal;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.EngineChoice;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowClient;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowMonitor;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The workflows of one node. Their state lives in the shards, so this module has no group of its own. */
public final class WorkflowModule implements ServiceModule {
    private final ShardModule shards;
    private final SqlSteps sql;
    private final ClosedStore store;
    private final WorkflowCatalog catalog;
    private final EngineChoice choice;
    private volatile @Nullable WorkflowEngine engine;

    /** Creates the module. */
    public WorkflowModule(
            MusterConfig config, ShardModule shards, ClosedStore store, SqlSteps sql, CallContexts contexts) {
        this.catalog = new WorkflowCatalog(contexts);
        this.store = store;
        this.choice = new EngineChoice(config);
        this.shards = shards;
        this.sql = sql;
    }

    @Override
    public Map<String, CommandHandler> handlers() {
        return Map.of();
    }

    @Override
    public void start(MusterNode node) {
        catalog.attach(new WorkflowMonitor(node, catalog));
        JournalEngine started = new JournalEngine(shards.client(JournalState.PART), catalog, sql);
        engine = choice.open(started, node, catalog, sql);
        started.telemetry().gauges(started::count);
        node.telemetry().gauge("muster_workflows_closed_bytes", started::closedBytes);
        started.verifier().start();
        shards.lead(JournalState.PART, leader -> new JournalWorker(started, store, leader));
    }

    private WorkflowEngine engine() {
        return Objects.requireNonNull(engine, "the workflows have not started");
    }

    /** Returns the callers' view. */
    public Workflows workflows() {
        return new WorkflowClient(catalog, engine());
    }

    /** Returns the code that this node has. */
    public WorkflowCatalog catalog() {
        return catalog;
    }

    /** An external engine gives its activities the grace period; those of the built-in engine end with the shards. */
    @Override
    public void drain(Duration grace) {
        engine().drain(grace);
    }

    @Override
    public void stop() {
        engine().stop();
        catalog.monitor().stop();
    }
}
