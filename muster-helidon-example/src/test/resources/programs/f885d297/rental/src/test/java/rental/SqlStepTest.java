package rental;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Named;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** The real SQL step runs on H2. */
@MusterTest(
        beans = {Rental.class, Dock.class, Bikes.class, Deposits.class, SqlStepTest.Database.class},
        config = {"muster.shards=2", "muster.sql.data-source=rentals"})
class SqlStepTest {
    static class Database {
        @Produces
        @Named("rentals")
        DataSource source() {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL("jdbc:h2:mem:rentals");
            return source;
        }
    }

    @Test
    void commitsOneDepositAndRollsTheOtherBack(Sim sim) throws Exception {
        try (Connection connection = new Database().source().getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("create table deposit (rider varchar(20))");
            Rentals.oneSucceedsAndOneIsUndone(sim, "held");

            ResultSet rows = sql.executeQuery("select rider from deposit");
            assertTrue(rows.next());
            assertEquals("ada", rows.getString(1));
            assertFalse(rows.next());
        }
    }
}
