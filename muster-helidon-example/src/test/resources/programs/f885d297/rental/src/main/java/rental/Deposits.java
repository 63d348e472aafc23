package rental;

import io.muster.cdi.Activity;
import io.muster.service.workflow.ActivityContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** Records each rider's deposit in the database. */
@ApplicationScoped
public class Deposits {
    @Inject
    ActivityContext activity;

    @Activity(sql = true, retries = 0)
    public String hold(String rider) throws SQLException {
        try (PreparedStatement insert = activity.connection().prepareStatement("insert into deposit values (?)")) {
            insert.setString(1, rider);
            insert.executeUpdate();
        }
        if (rider.equals("blocked")) {
            throw new IllegalStateException("the card is blocked");
        }
        return "held";
    }
}
