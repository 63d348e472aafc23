package rental;

import io.muster.cdi.Activity;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Named;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** An alternative outranks the bean with the SQL step, and the data source has no database behind it. */
@MusterTest(
        beans = {
            Rental.class,
            Dock.class,
            Bikes.class,
            Deposits.class,
            AlternativeTest.FakeDeposits.class,
            AlternativeTest.Absent.class
        },
        config = {"muster.shards=2", "muster.sql.data-source=rentals"})
class AlternativeTest {
    @Alternative
    @Priority(1)
    @ApplicationScoped
    static class FakeDeposits extends Deposits {
        @Activity(retries = 0)
        @Override
        public String hold(String rider) {
            if (rider.equals("blocked")) {
                throw new IllegalStateException("the card is blocked");
            }
            return "faked";
        }
    }

    static class Absent {
        @Produces
        @Named("rentals")
        DataSource source() {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL("jdbc:h2:mem:absent;IFEXISTS=TRUE");
            return source;
        }
    }

    @Test
    void rents(Sim sim) throws Exception {
        Rentals.oneSucceedsAndOneIsUndone(sim, "faked");
    }
}
