package io.muster.wire;

import io.muster.raft.Payload;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A call that concerns no group. An unknown frame kind closes a connection, so a node sends these calls only to peers
 * that announced them in their {@link HandshakeInfo}.
 */
public sealed interface DirectCall extends Call {
    /** The maximum length, in UTF-8 bytes, of a topic, which is the name that selects a request's handler. */
    int TOPIC_BYTES_MAX = 255;

    /** The maximum size, in bytes, of the body of a direct node-to-node request or response. */
    int BODY_BYTES_MAX = 1 << 20;

    @Override
    default int group() {
        return 0;
    }

    /**
     * A node-to-node request that bypasses the Raft log. Its topic is a name that selects the handler on the receiving
     * node.
     *
     * @param timeoutMillis how much longer the sender will wait for the response
     * @param topicBytes the length of the topic at the start of the payload
     * @param payload the topic, followed by the body
     */
    record Request(long token, int timeoutMillis, int topicBytes, Payload payload) implements DirectCall {
        /** Checks that the timeout and the lengths of the topic and body are in range. */
        public Request {
            if (!isValid(timeoutMillis, topicBytes, payload.size())) {
                throw new IllegalArgumentException("request with timeoutMillis=" + timeoutMillis + " topicBytes="
                        + topicBytes + " bytes=" + payload.size());
            }
        }

        static boolean isValid(int timeoutMillis, int topicBytes, int bytes) {
            return timeoutMillis >= 0
                    && topicBytes >= 1
                    && topicBytes <= Math.min(bytes, TOPIC_BYTES_MAX)
                    && bytes - topicBytes <= BODY_BYTES_MAX;
        }

        /** Creates a request for the remote handler that is registered under {@code topic}. The body is copied. */
        public static Request of(long token, int timeoutMillis, String topic, byte[] body) {
            byte[] name = topic.getBytes(StandardCharsets.UTF_8);
            byte[] both = Arrays.copyOf(name, name.length + body.length);
            System.arraycopy(body, 0, both, name.length, body.length);
            return new Request(token, timeoutMillis, name.length, Payload.wrap(both));
        }

        /** Returns the topic, the name that selects this request's handler on the receiving node. */
        public String topic() {
            byte[] name = new byte[topicBytes];
            payload.asBuffer().get(name);
            return new String(name, StandardCharsets.UTF_8);
        }

        /** Returns a copy of the request's body, which is passed to the handler on the receiving node. */
        public byte[] body() {
            byte[] body = new byte[payload.size() - topicBytes];
            payload.asBuffer().get(topicBytes, body);
            return body;
        }
    }

    /**
     * The response to a node-to-node request that bypasses the Raft log.
     *
     * @param token copied from the request
     * @param status one of the constants of this class
     * @param payload the handler's result, or an error message
     */
    record Response(long token, int status, Payload payload) implements DirectCall {
        /**
         * The response status that means that the receiving node processed the request successfully. The payload is the
         * result.
         */
        public static final int OK = 0;

        /** The response status that means that the receiving node has no handler for the request's topic. */
        public static final int NOT_SERVED = 1;

        /**
         * The status of a request that was rejected because its sender has too many pending requests. The handler was
         * not called.
         */
        public static final int OVERLOADED = 2;

        /** The response status that means that the receiving node's handler ran and failed. */
        public static final int FAILED = 3;

        /** Checks that the status and the payload size are in range. */
        public Response {
            if (status < OK || status > FAILED || payload.size() > BODY_BYTES_MAX) {
                throw new IllegalArgumentException("response with status=" + status + " bytes=" + payload.size());
            }
        }
    }

    /**
     * A query for a peer's time of day, or the response to it.
     *
     * @param token the monotonic time of the querying node, which the response returns
     * @param response whether this is the response
     * @param millis the sender's time of day
     */
    record Clock(long token, boolean response, long millis) implements DirectCall {}
}
