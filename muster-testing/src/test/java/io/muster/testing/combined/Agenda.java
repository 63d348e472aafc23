package io.muster.testing.combined;

import io.muster.testing.sim.SimScheduler;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Runs actions at virtual times. They run between the simulator's events, so they may start a node. */
final class Agenda {
    private record Item(long micros, long number, Runnable action) {}

    private final PriorityQueue<Item> items =
            new PriorityQueue<>(Comparator.comparingLong(Item::micros).thenComparingLong(Item::number));
    private SimScheduler scheduler;
    private long added;

    void attach(SimScheduler simulation) {
        scheduler = simulation;
    }

    long now() {
        return micros() / 1_000;
    }

    private long micros() {
        return scheduler == null ? 0 : scheduler.now();
    }

    void after(long millis, Runnable action) {
        afterMicros(millis * 1_000, action);
    }

    void afterMicros(long delay, Runnable action) {
        items.add(new Item(micros() + delay, added++, action));
    }

    void every(long millis, Runnable action) {
        after(millis, () -> {
            every(millis, action);
            action.run();
        });
    }

    /** Advances time to the next action, and runs it. There must be one. */
    void step() {
        while (scheduler.runNext(items.element().micros)) {
            // An event may have added an earlier action.
        }
        items.remove().action.run();
    }
}
