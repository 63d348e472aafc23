package io.muster.cdi.extension;

import io.muster.ClusterEvent;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Holds back a node's events until the services are attached, because observers may use them. The thread that starts
 * the node creates the gate, and then opens it or discards the events.
 */
final class StartupGate implements Consumer<ClusterEvent> {
    private final Consumer<ClusterEvent> observers;
    private final Thread starter = Thread.currentThread();
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    /** Events that arrived on the starting thread, as in the simulator. That thread must not wait for itself. */
    private final Queue<ClusterEvent> held = new ArrayDeque<>();

    StartupGate(Consumer<ClusterEvent> observers) {
        this.observers = observers;
    }

    @Override
    public void accept(ClusterEvent event) {
        if (Thread.currentThread().equals(starter) && !opened.isDone()) {
            held.add(event);
        } else if (opened.join()) {
            observers.accept(event);
        }
    }

    /** Delivers the events so far, and all later ones. */
    void open() {
        while (!held.isEmpty()) {
            observers.accept(held.remove());
        }
        opened.complete(true);
    }

    /** Drops the events so far, and all later ones. */
    void discard() {
        held.clear();
        opened.complete(false);
    }
}
