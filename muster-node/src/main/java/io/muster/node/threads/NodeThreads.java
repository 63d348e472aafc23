package io.muster.node.threads;

import io.muster.ClusterStatus.Phase;
import io.muster.NotReadyException;
import io.muster.duty.Worker;
import java.util.List;
import java.util.stream.Stream;

/**
 * The threads of a node, started and stopped in the order of their dependencies.
 *
 * @param loop owns sockets and replicas
 * @param log owns the log
 * @param appliers own the state machines
 * @param maintenance prepares segments
 * @param snapshotWorker writes, sends and fetches snapshots
 */
public record NodeThreads(Worker loop, Worker log, List<Worker> appliers, Worker maintenance, Worker snapshotWorker) {
    private static final long JOIN_NANOS = 10_000_000_000L;

    /**
     * Starts all threads, or none.
     *
     * @throws NotReadyException if the process cannot start that many threads
     */
    public void start() {
        try {
            maintenance.start();
            snapshotWorker.start();
            log.start();
            appliers.forEach(Worker::start);
            loop.start();
        } catch (OutOfMemoryError e) {
            stop();
            // Wait for the threads to end, because the caller next releases the files that they use.
            Stream.concat(Stream.of(maintenance, snapshotWorker, log), appliers.stream())
                    .forEach(worker -> worker.join(JOIN_NANOS));
            NotReadyException refused = new NotReadyException(
                    Phase.STARTING,
                    "cannot start the node's threads (" + e.getMessage() + "): raise the thread limit, or try again",
                    null);
            refused.initCause(e);
            throw refused;
        }
    }

    /** Asks all threads to stop, without waiting for them. */
    public void stop() {
        loop.stop();
        appliers.forEach(Worker::stop);
        log.stop();
        maintenance.stop();
        snapshotWorker.stop();
    }
}
