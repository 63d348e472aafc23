package io.muster.service.schedule;

import java.time.Duration;

/** The token and the cancellation of code that runs on one node of the cluster. This interface is thread-safe. */
public interface SingletonContext {
    /** {@return the name of the singleton or schedule} */
    String name();

    /** {@return the fencing token, which is larger than that of every earlier holder} */
    long token();

    /**
     * Returns whether the code should end. After the loss of the lease its thread is interrupted at once. At an orderly
     * stop it has {@code muster.shutdown.grace}, during which no other node starts it.
     *
     * @return true once the lease is lost, the node stops or the registration is closed
     */
    boolean cancelled();

    /**
     * Waits for a time, and returns early on cancellation. Under {@code @MusterTest} the time is virtual.
     *
     * @param time the time to wait
     * @throws InterruptedException if the thread is interrupted
     */
    void sleep(Duration time) throws InterruptedException;
}
