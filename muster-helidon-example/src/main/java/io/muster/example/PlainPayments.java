package io.muster.example;

import io.muster.cdi.Activity;
import io.muster.service.workflow.Backoff;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;

/** The payments of an example that runs without a database. */
@Dependent
public class PlainPayments implements Payments {
    private final OrderEffects effects;

    @Inject
    PlainPayments(OrderEffects effects) {
        this.effects = effects;
    }

    @Override
    @Activity(name = "charge", retries = 3, backoff = Backoff.CONSTANT)
    public void charge(long cents) {
        effects.charge(cents);
    }

    @Override
    @Activity(name = "refund", retries = 3, backoff = Backoff.CONSTANT)
    public void refund(long cents) {
        effects.send("refund", cents);
    }
}
