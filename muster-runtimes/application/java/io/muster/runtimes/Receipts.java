package io.muster.runtimes;

import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A replicated resource that numbers receipts. */
@ApplicationScoped
@Path("/receipts")
@Produces("text/plain")
public class Receipts {
    private int issued;

    @POST
    @Replicated
    @IdempotentWrite
    public String post() {
        return issue();
    }

    @Replicated
    public String issue() {
        return Integer.toString(++issued);
    }

    @Replicated
    public CompletionStage<String> issueLater() {
        return CompletableFuture.completedFuture(issue());
    }
}
