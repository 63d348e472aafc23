package io.muster.example;

import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.StoredMessage;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.JsonObject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** REST routes for wallets. Any node answers; the wallet runs on the leader of its shard. */
@ApplicationScoped
@Path("/wallets/{id}")
public class WalletResource {
    /** A thousand references of this length fit into the state of an entity. */
    private static final int REF_BYTES_MAX = 255;

    private static final long CENTS_MAX = 1L << 53;
    private static final long DELAY_MAX = Duration.ofDays(3650).toMillis();

    private final Entities<Wallet> wallets;

    /** Creates the resource with the injected client. */
    @Inject
    public WalletResource(Entities<Wallet> wallets) {
        this.wallets = wallets;
    }

    /** Deposits money. With {@code wait=false} or a delay it answers as soon as the call is stored. */
    @POST
    @Path("/deposits")
    public Response deposit(
            @PathParam("id") String id,
            @HeaderParam("Idempotency-Key") @Nullable String key,
            @QueryParam("wait") @Nullable String wait,
            @QueryParam("delayMs") @Nullable String delayMs,
            @Nullable String text) {
        JsonObject body = Rest.body(text);
        long cents = cents(body);
        String ref = ref(body);
        Duration delay = Duration.ofMillis(Rest.parameter("delayMs", delayMs, 0, DELAY_MAX));
        EntityRef<Wallet> wallet = wallet(id, key);
        if (Rest.flag("wait", wait, true) && (delayMs == null || delayMs.isEmpty())) {
            return Rest.json(200, "balance", wallet.client().deposit(cents, ref));
        }
        return Rest.json(202, "messageId", wallet.after(delay).tell(entity -> entity.deposit(cents, ref)));
    }

    /** Moves money to another wallet. */
    @POST
    @Path("/transfers")
    public Response transfer(
            @PathParam("id") String id, @HeaderParam("Idempotency-Key") @Nullable String key, @Nullable String text) {
        JsonObject body = Rest.body(text);
        String to = Rest.string(body, "to");
        // A wrong id must fail here, not in each delivery.
        wallet(to, null);
        try {
            return Rest.json(200, "balance", wallet(id, key).client().transfer(to, cents(body), ref(body)));
        } catch (Wallet.TooLittleException e) {
            return Rest.json(422, "message", e.getMessage());
        }
    }

    /** Returns the state of a wallet. */
    @GET
    public Response get(@PathParam("id") String id) {
        Wallet.Statement statement = wallet(id, null).client().statement();
        Wallet.State state = statement.state();
        return Rest.json(
                200,
                "balance",
                state.balance(),
                "count",
                state.count(),
                "refs",
                String.join(",", state.refs()),
                "node",
                statement.node());
    }

    /** Lists the calls of a wallet that have failed in all their deliveries. */
    @GET
    @Path("/dead-letters")
    public Response deadLetters(@PathParam("id") String id) {
        var letters = Rest.JSON.createArrayBuilder();
        for (StoredMessage letter : Rest.checked(() -> wallets.deadLetters(id))) {
            letters.add(Rest.JSON
                    .createObjectBuilder()
                    .add("messageId", letter.messageId())
                    .add("ref", String.valueOf(wallets.arguments(letter).getLast()))
                    .add("deliveries", letter.deliveries()));
        }
        return Response.ok(letters.build().toString(), MediaType.APPLICATION_JSON)
                .build();
    }

    private EntityRef<Wallet> wallet(String id, @Nullable String key) {
        return Rest.checked(() -> wallets.ref(id).key(key == null || key.isBlank() ? null : key));
    }

    private static long cents(JsonObject body) {
        long cents = Rest.number(body, "cents", 1);
        if (cents >= CENTS_MAX) {
            throw Rest.bad("\"cents\" must be less than " + CENTS_MAX);
        }
        return cents;
    }

    private static String ref(JsonObject body) {
        String ref = Rest.string(body, "ref");
        if (ref.isEmpty() || ref.contains(",") || ref.getBytes(StandardCharsets.UTF_8).length > REF_BYTES_MAX) {
            throw Rest.bad("\"ref\" must have 1 to " + REF_BYTES_MAX + " bytes and no comma");
        }
        return ref;
    }
}
