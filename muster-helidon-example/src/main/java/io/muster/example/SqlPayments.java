package io.muster.example;

import io.muster.cdi.Activity;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.Backoff;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * Payments that are also booked in a table, exactly once although it has no unique key. The timeout is short, because
 * the transaction of a frozen node holds up its successor for that long.
 */
@Dependent
public class SqlPayments implements Payments {
    private final OrderEffects effects;
    private final ActivityContext activity;

    @Inject
    SqlPayments(OrderEffects effects, ActivityContext activity) {
        this.effects = effects;
        this.activity = activity;
    }

    @Override
    @Activity(name = "charge", sql = true, retries = 3, backoff = Backoff.CONSTANT, timeout = "10s")
    public void charge(long cents) throws SQLException {
        effects.charge(cents);
        book("insert into payment (order_id, kind, cents) values (?, 'charge', ?)", cents);
    }

    @Override
    @Activity(name = "refund", sql = true, retries = 3, backoff = Backoff.CONSTANT, timeout = "10s")
    public void refund(long cents) throws SQLException {
        effects.send("refund", cents);
        book(
                "insert into payment (order_id, kind, cents) select order_id, 'refund', cents from payment"
                        + " where order_id = ? and kind = 'charge' and cents = ? limit 1",
                cents);
    }

    private void book(String sql, long cents) throws SQLException {
        try (PreparedStatement statement = activity.connection().prepareStatement(sql)) {
            statement.setString(1, activity.workflowKey());
            statement.setLong(2, cents);
            statement.executeUpdate();
        }
    }
}
