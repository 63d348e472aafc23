package io.muster.node.env;

import io.muster.duty.Worker;
import java.util.List;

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
    public void start() {
        maintenance.start();
        snapshotWorker.start();
        log.start();
        appliers.forEach(Worker::start);
        loop.start();
    }

    /** Asks all to end, without waiting. */
    public void stop() {
        loop.stop();
        appliers.forEach(Worker::stop);
        log.stop();
        maintenance.stop();
        snapshotWorker.stop();
    }
}
