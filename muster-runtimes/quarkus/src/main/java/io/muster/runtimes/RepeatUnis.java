package io.muster.runtimes;

import io.muster.NoQuorumException;
import io.muster.cdi.IdempotentWrite;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;

/** Like {@link RepeatResource}, with writes that follow a step on another thread. */
@Path("/repeat-uni")
@Produces("text/plain")
@IdempotentWrite
public class RepeatUnis {
    @Inject
    Receipts receipts;

    @POST
    public Uni<String> delayed() {
        return Uni.createFrom()
                .voidItem()
                .onItem()
                .delayIt()
                .by(Duration.ofMillis(10))
                .chain(() -> Uni.createFrom().completionStage(receipts.issueLater()));
    }

    @POST
    @Path("partial")
    public Uni<String> partial() {
        return delayed().onItem().failWith(receipt -> new NoQuorumException("no leader", Duration.ofSeconds(1), null));
    }
}
