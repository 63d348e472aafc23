package limits;

import io.muster.cdi.CallOptions;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.collection.ReplicatedCollections;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import limits.Filler.Kind;

/** Adds the {@link Filler} to the example, whose own routes store only small values and use no collection. */
@ApplicationScoped
@Path("/filler")
public class FillerResource {
    @Inject
    ServiceRuntime runtime;

    /** The injection point turns the service on. */
    @Inject
    ReplicatedCollections collections;

    @Inject
    Draws draws;

    private Filler filler;

    @PostConstruct
    void register() {
        filler = new Filler(runtime.services(), key -> CallOptions.key(key).call(draws::next));
    }

    @GET
    public String kinds() {
        return Stream.of(Kind.values()).map(Kind::name).collect(Collectors.joining(" "));
    }

    @PUT
    @Path("{kind}/{number}")
    public String offer(@PathParam("kind") Kind kind, @PathParam("number") int number) throws InterruptedException {
        OptionalLong receipt = filler.offer(kind, number);
        return receipt.isPresent() ? Long.toString(receipt.getAsLong()) : "refused";
    }

    @GET
    @Path("{kind}/{number}/{receipt}")
    public String keeps(@PathParam("kind") Kind kind, @PathParam("number") int number, @PathParam("receipt") long receipt)
            throws InterruptedException {
        return Boolean.toString(filler.keeps(kind, number, receipt));
    }
}
