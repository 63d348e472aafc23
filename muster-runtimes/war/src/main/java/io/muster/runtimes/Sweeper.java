package io.muster.runtimes;

import jakarta.ejb.Schedule;
import jakarta.ejb.Singleton;
import jakarta.inject.Inject;

/** A timer of the server, which fires on every node. Muster adopts it, so the method runs on one. */
@Singleton
public class Sweeper {
    @Inject
    Shop shop;

    @Schedule(second = "*", minute = "*", hour = "*", persistent = false)
    public void sweep() {
        shop.observed("sweep");
    }
}
