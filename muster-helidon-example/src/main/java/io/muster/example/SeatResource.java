package io.muster.example;

import com.zaxxer.hikari.HikariDataSource;
import io.muster.service.outbox.ConnectionOutbox;
import io.muster.service.outbox.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** Sells the {@link Seats}. A purchase changes the bean if and only if its row commits. It needs the database. */
@ApplicationScoped
@Path("/seats/{seat}")
public class SeatResource {
    private static final String UNIQUE_VIOLATION = "23505";
    private static final int ORDER_CHARACTERS_MAX = 100;

    private final HikariDataSource database;
    private final Outbox outbox;
    private final Seats seats;

    /** Creates the resource. */
    @Inject
    public SeatResource(@Named(PaymentDatabase.NAME) HikariDataSource database, Outbox outbox, Seats seats) {
        this.database = database;
        this.outbox = outbox;
        this.seats = seats;
    }

    /** Tells whether a seat is sold. */
    @GET
    public Response show(@PathParam("seat") int seat) {
        return Rest.json(200, "sold", seats.isSold(seat));
    }

    /** Buys a seat. A repetition changes nothing. */
    @PUT
    @Path("/{order}")
    public Response buy(@PathParam("seat") int seat, @PathParam("order") String order) {
        if (seat < 1 || seat > Seats.COUNT || order.length() > ORDER_CHARACTERS_MAX) {
            return Rest.json(
                    400,
                    "message",
                    "use a seat from 1 to " + Seats.COUNT + ", and an order of at most " + ORDER_CHARACTERS_MAX
                            + " characters");
        }
        Seats.Sale sale = new Seats.Sale(order, seat);
        try {
            return seats.hold(sale) && store(sale)
                    ? Rest.json(200, "seat", seat, "order", order)
                    : Rest.json(409, "message", "the seat is taken, or the order has another one");
        } catch (SQLException e) {
            return Rest.json(
                    503, "message", "the database has failed with " + e.getSQLState() + ": repeat the request");
        }
    }

    /** Returns false if a constraint vetoes the purchase. */
    private boolean store(Seats.Sale sale) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "insert into purchase (id, seat) values (?, ?) on conflict (id, seat) do nothing")) {
            connection.setAutoCommit(false);
            ConnectionOutbox calls = outbox.on(connection);
            insert.setString(1, sale.order());
            insert.setInt(2, sale.seat());
            if (insert.executeUpdate() == 1) {
                calls.enqueue(Seats::sold, sale);
            }
            calls.commit();
            return true;
        } catch (SQLException e) {
            if (UNIQUE_VIOLATION.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }
}
