package io.muster.runtimes;

import io.muster.cdi.Activity;
import io.muster.cdi.Job;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

/** The activity of {@link Restock}, and a job. */
@ApplicationScoped
public class Supplier {
    @Inject
    Stock stock;

    @Activity
    public int deliver(String sku) {
        return stock.receive(sku);
    }

    @Job(queue = "deliveries")
    public void deliverLater(String sku) {
        stock.receive(sku);
    }
}
