package io.muster.service.workflow;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives a node the code of its workflows, in programs without CDI. Register the same code on every node, after each
 * start. An execution waits while the leader of its shard lacks its workflow. Implementations are thread-safe.
 */
public interface WorkflowRegistry {
    /**
     * Registers a workflow, whose executions this node then starts to run.
     *
     * @param <W> its class
     * @param type its class, which names the input and result types
     * @param options its name, version and retention
     * @param instances called for each replay
     * @throws IllegalArgumentException if the name is invalid or taken, or a type cannot be encoded
     */
    <W extends WorkflowCode<?, ?>> void register(
            Class<W> type, WorkflowOptions options, Supplier<? extends W> instances);

    /**
     * Registers a workflow whose keys stay taken for another time than its retention.
     *
     * @param <W> its class
     * @param type its class, which names the input and result types
     * @param options its name, version and retention
     * @param keyWindow the least time for which the key of a closed execution refuses duplicates: 1 second to 100 years
     * @param instances called for each replay
     * @throws IllegalArgumentException if the name is invalid or taken, the window is out of range, or a type cannot be
     *     encoded
     */
    <W extends WorkflowCode<?, ?>> void register(
            Class<W> type, WorkflowOptions options, Duration keyWindow, Supplier<? extends W> instances);

    /**
     * Registers each method of an interface as an activity named {@code Interface.method}.
     *
     * @param <A> the interface
     * @param type the interface, without overloaded methods
     * @param implementation the code, which must be thread-safe
     * @param options the options of each method, given its name
     * @return a proxy for workflow code. On other threads it calls the implementation directly
     * @throws IllegalArgumentException if a name is taken, or a type cannot be encoded
     */
    <A> A activities(Class<A> type, A implementation, Function<String, ActivityOptions> options);

    /** {@return a context that always describes the calling thread's attempt} */
    ActivityContext activityContext();

    /**
     * Adds a listener for the executions that this node parks.
     *
     * @param listener called on a thread of the execution
     */
    void onParked(Consumer<WorkflowParked> listener);
}
