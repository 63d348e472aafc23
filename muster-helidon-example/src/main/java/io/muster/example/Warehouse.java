package io.muster.example;

import io.muster.cdi.Activity;
import io.muster.service.workflow.Backoff;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;

/** The activities of an order that concern its goods. */
@Dependent
public class Warehouse {
    private final OrderEffects effects;

    @Inject
    Warehouse(OrderEffects effects) {
        this.effects = effects;
    }

    /** Reserves the goods. */
    @Activity(name = "reserve", retries = 3, backoff = Backoff.CONSTANT)
    public void reserve(long cents) {
        effects.send("reserve", cents);
    }

    /** Ends the reservation, if there is one. */
    @Activity(name = "release", retries = 3, backoff = Backoff.CONSTANT)
    public void release(long cents) {
        effects.send("release", cents);
    }

    /** Ships the goods. */
    @Activity(name = "ship", retries = 3, backoff = Backoff.CONSTANT)
    public void ship(long cents) {
        effects.send("ship", cents);
    }
}
