package io.muster.example;

import io.muster.service.schedule.ClusterSingletons;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;

/** REST route that shows where a singleton runs. */
@ApplicationScoped
@Path("/singletons/{name}")
public class SingletonResource {
    private final ClusterSingletons singletons;

    /** Creates the resource with the injected service. */
    @Inject
    public SingletonResource(ClusterSingletons singletons) {
        this.singletons = singletons;
    }

    /** Returns the holder of a singleton. */
    @GET
    public Response holder(@PathParam("name") String name) {
        return Rest.holder(Rest.checked(() -> singletons.holder(name)));
    }
}
