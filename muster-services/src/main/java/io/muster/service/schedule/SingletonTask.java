package io.muster.service.schedule;

/** Code that runs on one node of the cluster at a time. */
@FunctionalInterface
public interface SingletonTask {
    /**
     * Runs until the context is cancelled. If this method returns or throws before that, it starts again on some node
     * after 1 second, doubled up to 60 seconds with each failure in a row.
     *
     * @param context the token and the cancellation of this run
     * @throws Exception if the task fails
     */
    void run(SingletonContext context) throws Exception;
}
