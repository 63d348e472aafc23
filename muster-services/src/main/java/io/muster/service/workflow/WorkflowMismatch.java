package io.muster.service.workflow;

/**
 * An open execution that this node's code cannot replay.
 *
 * @param type the name of its workflow
 * @param key its key
 * @param state its state
 * @param difference the slot with the recorded and the actual call, or the exception
 */
public record WorkflowMismatch(String type, String key, WorkflowState state, String difference) {}
