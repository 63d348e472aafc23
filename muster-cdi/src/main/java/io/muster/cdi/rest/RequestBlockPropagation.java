package io.muster.cdi.rest;

import io.muster.cdi.IdempotentWrite;
import io.muster.options.OptionScope;
import java.util.Map;
import org.eclipse.microprofile.context.spi.ThreadContextProvider;
import org.eclipse.microprofile.context.spi.ThreadContextSnapshot;

/**
 * Passes the block of a request with {@link IdempotentWrite} to the tasks that MicroProfile Context Propagation runs.
 * The request context does not suffice: it ends when the client disconnects, while those tasks go on and write.
 */
public final class RequestBlockPropagation implements ThreadContextProvider {
    /** Leaves the thread as it is, because a block may subscribe to work that was assembled outside it. */
    private static final ThreadContextSnapshot UNCHANGED = () -> () -> {};

    /** Called by the runtime. */
    public RequestBlockPropagation() {}

    @Override
    public ThreadContextSnapshot currentContext(Map<String, String> properties) {
        OptionScope scope = OptionScope.currentInRequest();
        if (scope == null) {
            return UNCHANGED;
        }
        return () -> {
            OptionScope outer = OptionScope.swap(scope);
            return () -> OptionScope.swap(outer);
        };
    }

    @Override
    public ThreadContextSnapshot clearedContext(Map<String, String> properties) {
        // An executor that clears all other contexts must not lose the key.
        return currentContext(properties);
    }

    @Override
    public String getThreadContextType() {
        return "Muster";
    }
}
