package io.muster.spi;

import java.util.Map;

/**
 * Carries values of the calling thread, such as a tenant or entries of a logging context, to the workflows, activities
 * and entities that it calls. Muster finds carriers through {@link java.util.ServiceLoader} and as CDI beans. The
 * values are stored in the log, so they must hold no secrets. Implementations are thread-safe.
 */
public interface ContextCarrier {
    /**
     * {@return the calling thread's context values, under keys that no other carrier uses} All carriers together may
     * return at most 2,048 characters.
     */
    Map<String, String> capture();

    /**
     * Sets values on the calling thread, which is about to run the application's code.
     *
     * @param values what all carriers have captured; it may be empty
     * @return an action that undoes this, which is run on the same thread
     */
    Runnable restore(Map<String, String> values);
}
