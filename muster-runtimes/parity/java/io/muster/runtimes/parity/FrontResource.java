package io.muster.runtimes.parity;

import io.muster.cdi.CallOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;

/** An ordinary resource that passes on the answer of the plain or the replicated bean. */
@ApplicationScoped
@Path("/front")
@Produces("text/plain")
public class FrontResource {
    @Inject
    PlainNames plain;

    @Inject
    ReplicatedNames replicated;

    @POST
    @Path("{side}/stage/{kind}")
    public CompletionStage<Response> write(
            @PathParam("side") String side, @PathParam("kind") String kind, @QueryParam("name") String name) {
        return side.equals("plain") ? plain.store(kind, name) : replicated.store(kind, name);
    }

    @GET
    @Path("{side}/stage/{kind}")
    public CompletionStage<Response> read(@PathParam("side") String side, @PathParam("kind") String kind) {
        return side.equals("plain") ? plain.load(kind) : replicated.load(kind);
    }

    /** Catches the exception of a bug in a write. */
    @POST
    @Path("{side}/caught/{bug}")
    public String caught(@PathParam("side") String side, @PathParam("bug") int bug, @QueryParam("name") String name) {
        return Bugs.describe(() -> fail(side, bug, name));
    }

    /** Leaves the exception of a bug in a write to the runtime. */
    @POST
    @Path("{side}/uncaught/{bug}")
    public int fail(@PathParam("side") String side, @PathParam("bug") int bug, @QueryParam("name") String name) {
        return side.equals("plain") ? plain.fail(bug, name) : replicated.fail(bug, name);
    }

    /** Writes once for each kind. Later calls get the stored result. */
    @POST
    @Path("{side}/key/{kind}")
    public Response writeOnce(@PathParam("side") String side, @PathParam("kind") String kind) {
        return side.equals("plain")
                ? plain.write(kind, "once")
                : CallOptions.key(kind).call(() -> replicated.write(kind, "once"));
    }
}
