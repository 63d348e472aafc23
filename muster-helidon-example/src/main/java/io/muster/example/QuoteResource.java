package io.muster.example;

import io.muster.cdi.CallOptions;
import io.muster.cdi.IdempotentWrite;
import io.muster.service.collection.ReplicatedMap;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** A cache of a partner's prices, and a throttle for those who accept them. */
@ApplicationScoped
@Path("/quotes/{article}")
public class QuoteResource {
    private static final int QUOTES_MAX = 10_000;
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final ReplicatedMap<String, Long> quotes;
    private final ReplicatedMap<String, Long> attempts;
    private final Counters counters;

    /** Creates the resource with the injected maps and replicated bean. */
    @Inject
    public QuoteResource(
            @Named("quotes") ReplicatedMap<String, Long> quotes,
            @Named("quote-attempts") ReplicatedMap<String, Long> attempts,
            Counters counters) {
        this.quotes = quotes;
        this.attempts = attempts;
        this.counters = counters;
    }

    /** Returns the price of an article, which is the same on all nodes for a minute. */
    @GET
    public Response quote(@PathParam("article") String article) {
        return Rest.json(200, "cents", quotes.bounded(QUOTES_MAX).get(article, QuoteResource::askPartner, MINUTE));
    }

    /** Forgets the price, also one that a node is loading now. */
    @DELETE
    public Response invalidate(@PathParam("article") String article) {
        return Rest.json(200, "removed", quotes.remove(article) != null);
    }

    /** Counts an acceptance, once for each {@code Idempotency-Key}. A customer gets five tries a minute. */
    @POST
    @Path("/accept/{customer}")
    @IdempotentWrite
    public Response accept(@PathParam("article") String article, @PathParam("customer") String customer) {
        // The key of the request belongs to the acceptance. The throttle counts each repetition too.
        if (CallOptions.withoutKey().call(() -> attempts.increment(customer, 1, MINUTE)) > ATTEMPTS_MAX) {
            return Rest.json(429, "message", "more than " + ATTEMPTS_MAX + " tries in a minute");
        }
        return Rest.json(200, "accepted", counters.add("accepted/" + customer + "/" + article, 1));
    }

    /** Stands for a slow remote call. */
    private static long askPartner(String article) {
        return ThreadLocalRandom.current().nextLong(100, 1_000_000_000);
    }
}
