package io.muster.service.workflow;

import io.muster.service.internal.Names;
import java.time.Duration;

/**
 * The identity of a workflow.
 *
 * @param name its name, which is stored: 1 to 100 letters, digits and {@code . _ - : $}
 * @param version the version of new executions, from 1
 * @param retention how long a closed execution is kept
 * @param queue the queue in which each execution holds a slot, or the empty string
 */
public record WorkflowOptions(String name, int version, Duration retention, String queue) {
    /**
     * Creates options without a queue.
     *
     * @param name the name of the workflow
     * @param version the version of new executions
     * @param retention how long a closed execution is kept
     */
    public WorkflowOptions(String name, int version, Duration retention) {
        this(name, version, retention, "");
    }

    /**
     * Checks the version, the retention and the name of the queue.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public WorkflowOptions {
        if (!queue.isEmpty()) {
            Names.checkQueue(queue);
        }
        if (version < 1) {
            throw new IllegalArgumentException("version is " + version + ": use 1 or more");
        }
        if (retention.compareTo(Duration.ofSeconds(1)) < 0 || retention.compareTo(Duration.ofDays(36_500)) > 0) {
            throw new IllegalArgumentException("retention is " + retention + ": use 1 second to 100 years");
        }
    }

    /**
     * {@return version 1 with a retention of 24 hours}
     *
     * @param name the name of the workflow
     */
    public static WorkflowOptions named(String name) {
        return new WorkflowOptions(name, 1, Duration.ofHours(24));
    }

    /**
     * {@return a copy with another version}
     *
     * @param value the version of new executions
     */
    public WorkflowOptions withVersion(int value) {
        return new WorkflowOptions(name, value, retention, queue);
    }

    /**
     * {@return a copy with another retention}
     *
     * @param value how long a closed execution is kept
     */
    public WorkflowOptions withRetention(Duration value) {
        return new WorkflowOptions(name, version, value, queue);
    }

    /**
     * {@return a copy with another queue}
     *
     * @param value the queue in which each execution holds a slot, or the empty string
     */
    public WorkflowOptions withQueue(String value) {
        return new WorkflowOptions(name, version, retention, value);
    }
}
