package io.muster.service.workflow;

/** Workflow code has refused a request, or expects another type of value under its name. */
public final class RequestRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param reason the text that the workflow has given, which becomes the message
     */
    public RequestRefusedException(String reason) {
        super(reason);
    }
}
