package io.muster.example;

import com.zaxxer.hikari.HikariDataSource;
import io.muster.service.outbox.ConnectionOutbox;
import io.muster.service.outbox.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * Stores a checkout in the database, and starts its order and its mail through the outbox. All three happen or none,
 * even if the cluster has no quorum at the time. {@link PaymentsExtension} removes this bean if there is no database.
 */
@ApplicationScoped
public class Checkouts {
    private final HikariDataSource database;
    private final Outbox outbox;

    @Inject
    Checkouts(@Named(PaymentDatabase.NAME) HikariDataSource database, Outbox outbox) {
        this.database = database;
        this.outbox = outbox;
    }

    /** Returns false if the table already has a checkout with this id. Closing the connection rolls back. */
    boolean place(String id, Order order, String email) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "insert into checkout (id, cents) values (?, ?) on conflict do nothing")) {
            connection.setAutoCommit(false);
            ConnectionOutbox calls = outbox.on(connection);
            insert.setString(1, id);
            insert.setLong(2, order.cents());
            if (insert.executeUpdate() == 0) {
                return false;
            }
            calls.start(OrderFlow.class, id, order);
            calls.enqueue(TenantJobs::sendMail, new TenantJobs.Mail(id, email));
            calls.commit();
            return true;
        }
    }
}
