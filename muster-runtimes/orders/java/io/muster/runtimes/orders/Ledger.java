package io.muster.runtimes.orders;

import io.muster.cdi.Job;
import io.muster.service.outbox.Outbox;
import io.muster.service.workflow.ActivityContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;

/** The transaction of the manual's purchase, which the suite can stop after each line. */
@ApplicationScoped
public class Ledger {
    @PersistenceContext
    EntityManager entities;

    @Inject
    Outbox outbox;

    @Inject
    Pauses pauses;

    @Inject
    ActivityContext step;

    @Inject
    Attempts attempts;

    @Transactional
    public void record(Sale sale) {
        if (entities.find(Purchase.class, sale.order()) == null) {
            pauses.at("sale", sale.order());
            entities.persist(new Purchase(sale));
            pauses.hold("persisted", sale.order());
            outbox.enqueue(Seats::sold, sale);
            pauses.hold("enqueued", sale.order());
            pauses.at("sale", sale.order());
        }
    }

    /** A step without {@code @Transactional}, whose first attempt fails after it has called such a bean. */
    @Job(sql = true, retries = 1, delay = "10ms")
    public void issueTicket(Sale sale) throws SQLException {
        Connection connection = step.connection();
        Savepoint before = connection.setSavepoint();
        try (PreparedStatement insert =
                connection.prepareStatement("insert into payments values ('undone', 'ticket')")) {
            insert.executeUpdate();
        }
        connection.rollback(before);
        attempts.join("ticket " + sale.order());
        if (step.attempt() == 1) {
            throw new SQLException("the printer is away");
        }
    }
}
