package io.muster.runtimes.orders;

import io.muster.Replayable;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.job.Jobs;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The bean of the manual's purchase, with a short hold. */
@ApplicationScoped
public class Seats {
    private final Map<String, Hold> holds = new TreeMap<>();

    @Inject
    Jobs jobs;

    private record Hold(String order, Instant until) {}

    @Replicated
    public boolean hold(String seat, String order) {
        Instant now = Replayable.now();
        Hold present = holds.get(seat);
        if (present != null && now.isBefore(present.until())) {
            return present.order().equals(order);
        }
        holds.put(seat, new Hold(order, now.plus(Duration.ofSeconds(1))));
        return true;
    }

    /** The suite pauses the queue, so that a hold expires before this write. */
    @Job(queue = "deliveries")
    @Replicated
    public void sold(Sale sale) {
        holds.put(sale.seat(), new Hold(sale.order(), Instant.MAX));
        jobs.enqueue(Ledger::issueTicket, sale);
    }

    /** Returns the orders that have bought a seat, in the order of the seats. */
    public List<String> buyers() {
        return holds.values().stream()
                .filter(hold -> hold.until().equals(Instant.MAX))
                .map(Hold::order)
                .toList();
    }
}
