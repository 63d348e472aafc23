package io.muster.spi;

import java.util.Map;

/**
 * Carries values of the calling thread, such as a tenant or entries of a logging context, to the workflows, activities
 * and entities that it calls. Muster finds carriers through {@link java.util.ServiceLoader} and as CDI beans. The
 * values are stored in the log, so they must hold no secrets. Implementations are thread-safe.
 *
 * <p>Without CDI, you can also call {@code Services.addContextCarrier}.
 */
public interface ContextCarrier {
    /**
     * {@return the calling thread's context values, under keys that no other carrier uses} All carriers together may
     * return at most 2,048 characters.
     */
    Map<String, String> capture();

    /**
     * Installs previously captured context values, such as a tenant, on the current thread before it runs application
     * code.
     *
     * @param values what all carriers have captured; it may be empty
     * @return an action that restores the thread's previous context; it is run on the same thread
     */
    Runnable restore(Map<String, String> values);
}
