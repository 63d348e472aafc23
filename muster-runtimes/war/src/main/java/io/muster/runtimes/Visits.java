package io.muster.runtimes;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.metrics.annotation.Counted;

/** A replicated bean with constructor injection, a property and a counter. */
@Replicated
public class Visits {
    private final Units units;
    private final String unit;
    private int total;

    /** For the proxies of the container. */
    protected Visits() {
        this(new Units(), "");
    }

    @Inject
    Visits(Units units, @ConfigProperty(name = "visits.unit", defaultValue = "guests") String unit) {
        this.units = units;
        this.unit = unit;
    }

    @Write
    @Counted(name = "visits", absolute = true)
    public void add() {
        total += units.perBox();
    }

    public String describe() {
        return total + " " + unit;
    }
}
