package io.muster.service.workflow;

/**
 * A request that workflow code has received. Its sender waits for the first answer or refusal; later ones have no
 * effect. Only the thread that runs the workflow may answer.
 *
 * @param <T> the type of the value
 */
public interface Request<T> {
    /** {@return the value that was sent} */
    T value();

    /**
     * Answers the request. The answer is durable when this method returns.
     *
     * @param answer a value of an encodable class that is not generic, such as a string or a record
     */
    void answer(Object answer);

    /**
     * Refuses the request, so that its sender gets a {@link RequestRefusedException}.
     *
     * @param reason the text for the sender; it is cut at 1,000 characters
     */
    void refuse(String reason);
}
