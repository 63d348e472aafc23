package io.muster.service.workflow;

/**
 * The event that an execution was parked. The node that parked the execution fires the event at most once. A CDI bean
 * can observe it.
 *
 * @param type the name of its workflow
 * @param key its key
 * @param reason why it was parked
 */
public record WorkflowParked(String type, String key, String reason) {}
