package io.muster.runtimes.orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** The row of a {@link Sale}. A deferred constraint keeps its seat unique. */
@Entity
@Table(name = "purchases")
public class Purchase {
    @Id
    private String id;

    private String seat;

    protected Purchase() {}

    Purchase(Sale sale) {
        this.id = sale.order();
        this.seat = sale.seat();
    }

    public String seat() {
        return seat;
    }
}
