package io.muster.service.job;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * A reference to the method of a job, written as {@code Mailer::send}. Muster reads which method it names, and never
 * calls it. A lambda is refused.
 *
 * @param <B> the class that has the method
 * @param <A> the type of its argument
 */
@FunctionalInterface
public interface JobMethod<B, A extends @Nullable Object> extends Serializable {
    /**
     * Defines the signature that the referenced method must have.
     *
     * @param bean the instance
     * @param argument the argument
     * @throws Exception whatever the method declares
     */
    void run(B bean, A argument) throws Exception;

    /**
     * A reference to a method without a parameter.
     *
     * @param <B> the class that has the method
     */
    @FunctionalInterface
    interface WithoutArgument<B> extends Serializable {
        /**
         * Defines the signature that the referenced method must have.
         *
         * @param bean the instance
         * @throws Exception whatever the method declares
         */
        void run(B bean) throws Exception;
    }
}
