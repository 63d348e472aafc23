package io.muster.example;

import io.muster.MusterException;
import io.muster.cdi.CallOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A fake payment partner that can be broken and repaired over REST, for all nodes at once. */
@ApplicationScoped
@Path("/partner")
public class Partner {
    private static final String BROKEN = "partner-broken";

    private static final String SILENT = "partner-silent";
    private static final String HANGING = "partner-hanging";
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);
    private static final String REQUESTS = "partner-requests/";

    private final KvStore store;

    /** Creates the resource with the replicated bean that holds its state. */
    @Inject
    public Partner(KvStore store) {
        this.store = store;
    }

    /** Makes every charge fail. */
    @POST
    @Path("/break")
    public Response breakDown() {
        store.put(BROKEN, "true");
        return Rest.json(200, "broken", true);
    }

    /** Makes every call wait for its client's timeout of 30 seconds, and then fail. */
    @POST
    @Path("/hang")
    public Response hang() {
        store.put(HANGING, "true");
        return Rest.json(200, "hangs", true);
    }

    /** Makes the partner take each charge of an invoice, and lose its answer. */
    @POST
    @Path("/lose-answers")
    public Response loseAnswers() {
        store.put(SILENT, "true");
        return Rest.json(200, "losesAnswers", true);
    }

    /** Returns the number of requests for an invoice, and what they have charged. */
    @GET
    @Path("/charges/{invoice}")
    public Response charges(@PathParam("invoice") String invoice) {
        List<String> requests = store.get(REQUESTS + invoice)
                .map(found -> List.of(String.valueOf(found.value()).split(",", -1)))
                .orElse(List.of());
        // The partner honors idempotency keys: only the first request with a key charges.
        Map<String, Long> byKey = new HashMap<>();
        requests.forEach(request -> {
            String[] keyAndCents = request.split("=", 2);
            byKey.putIfAbsent(keyAndCents[0], Long.valueOf(keyAndCents[1]));
        });
        return Rest.json(
                200,
                "requests",
                (long) requests.size(),
                "charges",
                (long) byKey.size(),
                "cents",
                byKey.values().stream().mapToLong(Long::longValue).sum());
    }

    /** Takes the charge of an invoice with an idempotency key. */
    void charge(String key, String invoice, long cents) throws IOException {
        connect();
        String request = URLEncoder.encode(key, StandardCharsets.UTF_8) + "=" + cents;
        // The partner records every request, also one that a job repeats.
        CallOptions.withoutKey().run(() -> store.append(REQUESTS + invoice, request));
        if (isSet(SILENT)) {
            throw new SocketTimeoutException("the payment partner did not answer");
        }
    }

    /** Lets charges succeed again. */
    @POST
    @Path("/repair")
    public Response repair() {
        store.delete(BROKEN);
        store.delete(SILENT);
        store.delete(HANGING);
        return Rest.json(200, "broken", false);
    }

    /** Fails like a client of a real partner while this one is broken. */
    void connect() {
        awaitAnswer();
        if (isSet(BROKEN)) {
            throw new IllegalStateException(
                    "the payment partner did not take the charge", new ConnectException("Connection refused"));
        }
    }

    /** Times out like a client of a real partner while this one hangs. */
    void awaitAnswer() {
        if (isSet(HANGING)) {
            try {
                Thread.sleep(CLIENT_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new UncheckedIOException(new SocketTimeoutException("the partner did not answer within 30 s"));
        }
    }

    /** A real partner does not depend on this cluster, so the read needs no leader and its failure breaks nothing. */
    private boolean isSet(String fault) {
        try {
            return Rest.read("local", () -> store.get(fault)).isPresent();
        } catch (MusterException starting) {
            return false;
        }
    }
}
