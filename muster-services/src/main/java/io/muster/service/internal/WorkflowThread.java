package io.muster.service.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import org.jspecify.annotations.Nullable;

/** Marks the threads that run workflow code. Such code is replayed, so the services refuse its calls. */
public final class WorkflowThread {
    private static final ThreadLocal<@Nullable Object> CONTEXT = new ThreadLocal<>();

    private WorkflowThread() {}

    /** Returns the context of the workflow whose code this thread runs, or null. */
    public static @Nullable Object context() {
        return CONTEXT.get();
    }

    /** Marks this thread as running the workflow with this context. Null removes the mark. */
    public static void set(@Nullable Object context) {
        CONTEXT.set(context);
    }

    /** Throws {@link ServiceException} if this thread runs workflow code. */
    public static void forbid(String what) {
        if (CONTEXT.get() != null) {
            throw new ServiceException(
                    ServiceCodes.CALL_IN_WORKFLOW_CODE,
                    ServiceException.Reason.MISUSE,
                    "workflow code called " + what + ", and every replay would call it again: make the call in an"
                            + " activity, with ActivityContext.key() as its idempotency key");
        }
    }
}
