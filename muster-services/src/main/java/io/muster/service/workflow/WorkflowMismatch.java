package io.muster.service.workflow;

/**
 * An open execution that this node's code cannot replay, or replays with a {@linkplain #warning warning}.
 *
 * @param type the name of its workflow
 * @param key its key
 * @param state its state
 * @param difference the slot with the recorded and the actual call, or the exception
 */
public record WorkflowMismatch(String type, String key, WorkflowState state, String difference) {
    /** The start of the {@link #difference} of a {@linkplain #warning warning}. */
    public static final String WARNING = "warning: ";

    /** {@return whether the execution continues all the same, as when changed code passes other arguments} */
    public boolean warning() {
        return difference.startsWith(WARNING);
    }
}
