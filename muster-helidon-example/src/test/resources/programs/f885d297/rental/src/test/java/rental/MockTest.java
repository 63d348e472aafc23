package rental;

import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.inject.Produces;
import org.junit.jupiter.api.Test;

/** A producer supplies a mock of the SQL step, and there is no data source. */
@MusterTest(
        beans = {Rental.class, Dock.class, Bikes.class, MockTest.Mocks.class},
        config = "muster.shards=2")
class MockTest {
    static class Mocks {
        @Produces
        Deposits deposits() {
            return new Deposits() {
                @Override
                public String hold(String rider) {
                    return "mocked";
                }
            };
        }
    }

    @Test
    void rents(Sim sim) throws Exception {
        Rentals.oneSucceeds(sim, "mocked");
    }
}
