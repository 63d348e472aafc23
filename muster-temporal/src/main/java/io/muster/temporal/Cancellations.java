package io.muster.temporal;

import java.util.function.BooleanSupplier;

/**
 * Counts the cancellations of one run. Temporal passes on only the first request, so each later one is a signal.
 */
final class Cancellations {
    private final BooleanSupplier first;
    private final Mailbox mailbox;
    private final WorkflowTasks tasks;
    private int signalsSeen;
    private int repeated;
    private int answered;
    private int deliveries;

    Cancellations(BooleanSupplier first, Mailbox mailbox, WorkflowTasks tasks) {
        this.first = first;
        this.mailbox = mailbox;
        this.tasks = tasks;
    }

    /** Returns whether {@link #admit} has work to do. */
    boolean arrived() {
        return signalsSeen < mailbox.cancellations();
    }

    /** Counts the new signals, except those that a node of the first release has ignored. */
    void admit() {
        while (arrived()) {
            if (tasks.decide("cancel-" + signalsSeen++, true)) {
                repeated++;
            }
        }
    }

    private int requests() {
        return (first.getAsBoolean() ? 1 : 0) + repeated;
    }

    boolean requested() {
        return requests() > 0;
    }

    boolean pending() {
        return requests() > answered;
    }

    /**
     * Returns whether a request has had no delivery of its own. A parked run records nothing, so the request that the
     * code caught before it parked and the one that must end it reach the same task.
     */
    boolean outnumberDeliveries() {
        return requests() > deliveries || arrived();
    }

    /** Counts one delivery for all requests so far, and returns whether the code has had an earlier one. */
    boolean deliver() {
        answered = requests();
        return deliveries++ > 0;
    }
}
