package io.muster.example;

import io.muster.Replayable;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** The seats of a theater. It keeps buyers apart, while the database decides who gets a seat. */
@ApplicationScoped
@Replicated(group = "seats")
public class Seats {
    /** The number of seats, which bounds the state. */
    static final int COUNT = 1000;

    private static final Duration HOLD = Duration.ofMinutes(10);

    private final Map<Integer, Hold> holds = new HashMap<>();

    /**
     * The purchase of a seat.
     *
     * @param order the buyer's id of the request
     * @param seat the number of the seat
     */
    public record Sale(String order, int seat) {}

    private record Hold(String order, Instant until) {}

    /** Called by the container. */
    public Seats() {}

    /** Holds a seat for an order, and returns false if another order has it. */
    @Write
    public boolean hold(Sale sale) {
        Instant now = Replayable.now();
        Hold present = holds.get(sale.seat());
        if (present != null && now.isBefore(present.until())) {
            return present.order().equals(sale.order());
        }
        holds.put(sale.seat(), new Hold(sale.order(), now.plus(HOLD)));
        return true;
    }

    /** Records a committed purchase. It never refuses, because the database has decided. */
    @Job(name = "sold")
    @Write
    public void sold(Sale sale) {
        holds.put(sale.seat(), new Hold(sale.order(), Instant.MAX));
    }

    /** Returns whether a seat is sold. */
    public boolean isSold(int seat) {
        Hold present = holds.get(seat);
        return present != null && present.until().equals(Instant.MAX);
    }
}
