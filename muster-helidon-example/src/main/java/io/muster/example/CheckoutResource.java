package io.muster.example;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.json.JsonObject;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The REST route of the {@link Checkouts}. */
@ApplicationScoped
@Path("/checkouts")
public class CheckoutResource {
    private final Instance<Checkouts> checkouts;

    /** Creates the resource with the bean, which exists only if there is a database. */
    @Inject
    public CheckoutResource(Instance<Checkouts> checkouts) {
        this.checkouts = checkouts;
    }

    /** Places a checkout with the body's {@code cents} and {@code email}. A repetition changes nothing. */
    @PUT
    @Path("/{id}")
    public Response place(@PathParam("id") String id, @Nullable String text) {
        if (checkouts.isUnsatisfied()) {
            return Rest.json(501, "message", "the outbox needs a database: set " + PaymentDatabase.URL_KEY);
        }
        JsonObject body = Rest.body(text);
        Order order =
                new Order(Rest.number(body, "cents", 1), 0, Duration.ofDays(1).toMillis());
        String email = Rest.string(body, "email");
        return Rest.checked(() -> {
            try {
                return Rest.json(202, "id", id, "created", checkouts.get().place(id, order, email));
            } catch (SQLException e) {
                return Rest.json(
                        503, "message", "the database has failed with " + e.getSQLState() + ": repeat the request");
            }
        });
    }
}
