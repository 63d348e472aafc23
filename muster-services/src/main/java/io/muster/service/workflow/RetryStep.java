package io.muster.service.workflow;

/**
 * An activity or a child that has run before, and that a retry runs again.
 *
 * @param type the workflow that has the step: that of the retried execution, or of a child that the retry continues
 * @param key the key of that execution
 * @param slot the {@linkplain HistoryEntry#slot slot} that the step had
 * @param name the name of the activity, or of the child's workflow
 * @param newKey whether the step gets a new idempotency key, because it was undone or at the operator's request
 */
public record RetryStep(String type, String key, int slot, String name, boolean newKey) {}
