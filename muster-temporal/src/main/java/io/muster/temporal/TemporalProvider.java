package io.muster.temporal;

import io.muster.MusterNode;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowEngineProvider;

/** Provides the engine for {@code muster.workflow.engine=temporal}. */
public final class TemporalProvider implements WorkflowEngineProvider {
    /** Called by {@link java.util.ServiceLoader}. */
    public TemporalProvider() {}

    @Override
    public String name() {
        return "temporal";
    }

    @Override
    public WorkflowEngine open(MusterNode node, WorkflowCatalog catalog, SqlSteps sql) {
        Server server = new Server(node);
        Executions executions = new Executions(server);
        Workers workers = new Workers(node, server, executions, catalog, sql);
        if (!node.config().client()) {
            workers.start();
        }
        return new TemporalEngine(node.host(), server, executions, workers, catalog);
    }
}
