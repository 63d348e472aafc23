package io.muster.runtimes;

import io.muster.cdi.Cluster;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/** Answers the readiness probe, because this application has no health extension. */
@ApplicationScoped
@Path("/health/ready")
public class ReadinessResource {
    @Inject
    Cluster cluster;

    @GET
    public Response ready() {
        return Response.status(cluster.glance().ready() ? 200 : 503)
                .entity("muster")
                .build();
    }
}
