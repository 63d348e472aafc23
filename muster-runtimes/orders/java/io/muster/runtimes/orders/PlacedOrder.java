package io.muster.runtimes.orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** The row that the first step of {@link Checkout} must find. */
@Entity
@Table(name = "orders")
public class PlacedOrder {
    @Id
    private String id;

    protected PlacedOrder() {}

    PlacedOrder(String id) {
        this.id = id;
    }
}
