package io.muster.service.workflow.internal;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.sql.SqlSteps;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Selects the workflow engines from the configuration: the built-in one, and optionally Temporal. */
public final class EngineChoice {
    private static final String TEMPORAL = "temporal";

    private final boolean startsOutside;
    private final @Nullable WorkflowEngineProvider provider;

    /** Checks the configuration and finds the Temporal module if it is needed, before the node starts. */
    public EngineChoice(MusterConfig config) {
        startsOutside = config.get(ServiceKeys.WORKFLOW_ENGINE).equals(TEMPORAL);
        boolean connects = config.get(ServiceKeys.TEMPORAL_TARGET).isPresent();
        if (startsOutside && !connects) {
            throw refused("muster.workflow.engine is temporal: set muster.temporal.target to the server's host:port");
        }
        provider = connects ? find() : null;
    }

    private static WorkflowEngineProvider find() {
        for (WorkflowEngineProvider found : ServiceLoader.load(WorkflowEngineProvider.class)) {
            if (found.name().equals(TEMPORAL)) {
                return found;
            }
        }
        throw refused("muster.temporal.target is set, but the module for Temporal is not on the class path:"
                + " add the dependency io.muster:muster-temporal");
    }

    private static ServiceException refused(String text) {
        return new ServiceException(ServiceCodes.ENGINE_MISSING, ServiceException.Reason.MISUSE, text);
    }

    /** Returns the built-in engine or, if an external one is configured, starts it and routes between the two. */
    public WorkflowEngine open(WorkflowEngine builtIn, MusterNode node, WorkflowCatalog catalog, SqlSteps sql) {
        return provider == null ? builtIn : new RoutedEngine(builtIn, provider.open(node, catalog, sql), startsOutside);
    }
}
