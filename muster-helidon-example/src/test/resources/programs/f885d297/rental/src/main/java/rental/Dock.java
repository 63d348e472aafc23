package rental;

import io.muster.cdi.Activity;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

/** Hands out bikes. */
@ApplicationScoped
public class Dock {
    @Inject
    Bikes bikes;

    @Activity
    public int release() {
        return bikes.take();
    }

    @Activity
    public void lock() {
        bikes.putBack();
    }
}
