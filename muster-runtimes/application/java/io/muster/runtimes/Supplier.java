package io.muster.runtimes;

import io.muster.cdi.Activity;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

/** The activity of {@link Restock}. */
@ApplicationScoped
public class Supplier {
    @Inject
    Stock stock;

    @Activity
    public int deliver(String sku) {
        return stock.receive(sku);
    }
}
