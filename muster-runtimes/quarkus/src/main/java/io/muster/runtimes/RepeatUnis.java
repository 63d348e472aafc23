package io.muster.runtimes;

import io.muster.NoQuorumException;
import io.muster.cdi.CallOptions;
import io.muster.cdi.IdempotentWrite;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.microprofile.context.ManagedExecutor;

/** Like {@link RepeatResource}, with writes that follow a step on another thread. */
@Path("/repeat-uni")
@Produces("text/plain")
@IdempotentWrite
public class RepeatUnis {
    @Inject
    Receipts receipts;

    @Inject
    ManagedExecutor executor;

    private final AtomicInteger ended = new AtomicInteger();

    @POST
    public Uni<String> delayed() {
        return Uni.createFrom()
                .voidItem()
                .onItem()
                .delayIt()
                .by(Duration.ofMillis(10))
                .chain(() -> Uni.createFrom().completionStage(receipts.issueLater()));
    }

    /** Answers before its write, as a method whose client has disconnected does. */
    @POST
    @Path("late")
    public String late() {
        var _ = executor.runAsync(() -> {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            try {
                receipts.issue();
            } finally {
                ended.incrementAndGet();
            }
        });
        return "accepted";
    }

    @GET
    @Path("late")
    public String ended() {
        return ended.toString();
    }

    @POST
    @Path("exempt")
    public Uni<String> exempt() {
        return CallOptions.withoutKey().call(this::delayed).chain(this::delayed);
    }

    @POST
    @Path("partial")
    public Uni<String> partial() {
        return delayed().onItem().failWith(_ -> new NoQuorumException("no leader", Duration.ofSeconds(1), null));
    }
}
