package io.muster.temporal;

import io.grpc.Metadata;
import io.muster.temporal.spi.TemporalConnection;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that ask for credentials. */
public final class CountingConnection implements TemporalConnection {
    static final LongAdder REQUESTS = new LongAdder();

    @Override
    public void configure(WorkflowServiceStubsOptions.Builder options) {
        options.addGrpcMetadataProvider(() -> {
            REQUESTS.increment();
            return new Metadata();
        });
    }
}
