package io.muster.service.internal.operations;

import io.muster.json.Json;
import java.io.InputStream;
import java.util.List;

/** Sends requests to the management API. */
public interface OperationSender {
    /**
     * The response header that holds the id of the answering node if that node cannot reach a majority of the voters.
     */
    String MINORITY = "Muster-Minority";

    /** A parameter that holds JSON. It goes in the body, so that no access log has it. */
    record Value(String json) {
        /** Checks that the text is JSON. */
        public Value {
            Json.parseExactly(json);
        }
    }

    /** Sends a request, and returns the body of its response. */
    InputStream open(Operation.Call call);

    /** Sends a request, and returns the elements of its response. */
    <T> List<T> list(Class<T> type, Operation.Call call);

    /** Sends a request whose answer is one value. */
    <T> T value(Class<T> type, Operation.Call call);

    /** Sends a request that changes something, and ignores the body of its response. */
    void run(Operation.Call call);
}
