package till;

import io.muster.cdi.CallOptions;
import io.muster.service.collection.ReplicatedCounter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.time.Duration;

@Path("/till")
@ApplicationScoped
public class TillResource {
    @Inject
    Till till;

    @Inject
    @Named("points")
    ReplicatedCounter points;

    @POST
    @Path("direct")
    public String direct(@HeaderParam("Idempotency-Key") String key) {
        return "" + CallOptions.key(key).call(till::pay);
    }

    @POST
    @Path("nested")
    public String nested(@HeaderParam("Idempotency-Key") String key) {
        return "" + CallOptions.key(key).call(() -> CallOptions.within(Duration.ofSeconds(9)).call(till::pay));
    }

    @POST
    @Path("points")
    public String points(@HeaderParam("Idempotency-Key") String key) {
        return "" + CallOptions.key(key).call(points::increment);
    }
}
