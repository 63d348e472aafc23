package io.muster.service.internal.operations;

import java.util.List;

/** Sends requests to the management API. */
public interface OperationSender {
    /**
     * The response header that holds the id of the answering node if that node cannot reach a majority of the voters.
     */
    String MINORITY = "Muster-Minority";

    /** Sends a request, and returns the elements of its response. */
    <T> List<T> list(Class<T> type, Operation.Call call);

    /** Sends a request whose answer is one value. */
    <T> T value(Class<T> type, Operation.Call call);

    /** Sends a request that changes something, and ignores the body of its response. */
    void run(Operation.Call call);
}
