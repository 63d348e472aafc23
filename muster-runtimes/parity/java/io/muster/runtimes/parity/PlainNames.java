package io.muster.runtimes.parity;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.GenericEntity;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The resource {@link ReplicatedNames} without replication. */
@ApplicationScoped
@Path("/plain")
@Produces("text/plain")
public class PlainNames {
    @Inject
    Visitor visitor;

    @Inject
    Origins.Origin origin;

    private String last = "";

    @POST
    @Path("direct/{kind}")
    public Response write(@PathParam("kind") String kind, @QueryParam("name") String name) {
        last = name;
        return Answers.of(kind, last);
    }

    @GET
    @Path("direct/{kind}")
    public Response read(@PathParam("kind") String kind) {
        return Answers.of(kind, last);
    }

    @POST
    @Path("stage/{kind}")
    public CompletionStage<Response> writeStage(@PathParam("kind") String kind, @QueryParam("name") String name) {
        return store(kind, name);
    }

    @GET
    @Path("stage/{kind}")
    public CompletionStage<Response> readStage(@PathParam("kind") String kind) {
        return load(kind);
    }

    public CompletionStage<Response> store(String kind, String name) {
        last = name;
        return Answers.stage(kind, last);
    }

    public int fail(int bug, String name) {
        last = name;
        return Bugs.run(bug, last);
    }

    public CompletionStage<Response> load(String kind) {
        return Answers.stage(kind, last);
    }

    @POST
    @Path("entity")
    @Produces(Answers.TYPED)
    public GenericEntity<List<Answers.Name>> writeEntity(@QueryParam("name") String name) {
        last = name;
        return Answers.names(last);
    }

    @GET
    @Path("entity")
    @Produces(Answers.TYPED)
    public GenericEntity<List<Answers.Name>> readEntity() {
        return Answers.names(last);
    }

    @GET
    @Path("visitor")
    public CompletionStage<String> greet() {
        return CompletableFuture.completedStage(last + " " + visitor.name());
    }

    @GET
    @Path("origin")
    public String origin() {
        return last + " " + origin.text();
    }
}
