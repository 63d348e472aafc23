package io.muster.temporal.spi;

import io.temporal.serviceclient.WorkflowServiceStubsOptions;

/**
 * Adds TLS, credentials or interceptors to the connection to Temporal. Name the implementation in {@code
 * META-INF/services/io.muster.temporal.spi.TemporalConnection}.
 */
public interface TemporalConnection {
    /**
     * Changes the options, once for each start of a node.
     *
     * @param options the options, with the target, TLS and the API key already set from the configuration
     */
    void configure(WorkflowServiceStubsOptions.Builder options);
}
