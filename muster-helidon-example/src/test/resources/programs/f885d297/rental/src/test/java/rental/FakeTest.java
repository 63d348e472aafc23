package rental;

import io.muster.cdi.Activity;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import org.junit.jupiter.api.Test;

/** A subclass is deployed instead of the bean with the SQL step, and there is no data source. */
@MusterTest(
        beans = {Rental.class, Dock.class, Bikes.class, FakeTest.FakeDeposits.class},
        config = "muster.shards=2")
class FakeTest {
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

    @Test
    void rents(Sim sim) throws Exception {
        Rentals.oneSucceedsAndOneIsUndone(sim, "faked");
    }
}
