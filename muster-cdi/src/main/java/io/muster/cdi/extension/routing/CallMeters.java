package io.muster.cdi.extension.routing;

import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** Measures the calls of replicated beans on the calling node. */
public interface CallMeters {
    /** Measures nothing. */
    CallMeters NONE = InvocationContext::proceed;

    /** Registers the metrics, so that they exist before the first call. */
    default void register() {}

    /** Proceeds with a call of a facade, and returns its result. */
    @Nullable
    Object measure(InvocationContext call) throws Exception;
}
