package io.muster.service.workflow.internal;

import io.muster.MusterNode;
import io.muster.service.internal.sql.SqlSteps;

/** Creates an engine outside the cluster. {@link java.util.ServiceLoader} finds the implementations. */
public interface WorkflowEngineProvider {
    /** Returns the value of {@code muster.workflow.engine} that selects this engine. */
    String name();

    /** Starts the engine of a node, without waiting for a server. The catalog is filled later. */
    WorkflowEngine open(MusterNode node, WorkflowCatalog catalog, SqlSteps sql);
}
