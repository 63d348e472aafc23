package io.muster.bench;

/** An engine that runs the workflow of {@link WorkflowBenchmark}. Implementations are thread-safe. */
interface WorkflowRunner extends AutoCloseable {
    /** The number of steps. Each adds one to the result of the previous one, which begins as 0. */
    int STEPS = 10;

    /** Returns the name of the engine. */
    String name();

    /** Runs one workflow under a new key, and returns its result. */
    int run(String key) throws Exception;

    @Override
    void close();
}
