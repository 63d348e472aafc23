package io.muster.runtimes;

import io.muster.NoQuorumException;
import io.muster.cdi.IdempotentWrite;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Issues {@link Receipts} in requests that a client repeats. */
@RequestScoped
@Path("/repeat")
@Produces("text/plain")
public class RepeatResource {
    @Inject
    Receipts receipts;

    @POST
    @Path("blocking")
    @IdempotentWrite
    public String blocking() {
        return receipts.issue();
    }

    @POST
    @Path("stage")
    @IdempotentWrite
    public CompletionStage<String> stage() {
        return receipts.issueLater();
    }

    @POST
    @Path("partial")
    public String partial() {
        throw new NoQuorumException("no leader after receipt " + receipts.issue(), Duration.ofSeconds(1), null);
    }
}
