package io.muster.testing.process;

import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An HTTP client for one node. It sends each request once and never retries. */
public final class NodeClient {
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Timeouts.seconds(2))
            .build();

    private static final String SESSION = "Muster-Session";

    private final int port;
    private final Duration timeout;
    private final @Nullable AtomicReference<String> session;

    /**
     * Creates a client.
     *
     * @param port HTTP port on the loopback address
     * @param timeout the response timeout
     */
    public NodeClient(int port, Duration timeout) {
        this(port, timeout, null);
    }

    private NodeClient(int port, Duration timeout, @Nullable AtomicReference<String> session) {
        this.port = port;
        this.timeout = timeout;
        this.session = session;
    }

    /**
     * Returns a client that remembers the {@code Muster-Session} header of each response and sends it with the next
     * request.
     *
     * @param kept holds the latest header value, initially empty; pass the same reference to the clients of several
     *     nodes to keep one session across them
     * @return a client
     */
    public NodeClient in(AtomicReference<String> kept) {
        return new NodeClient(port, timeout, kept);
    }

    /**
     * Returns a client with a different timeout.
     *
     * @param other the response timeout
     * @return a client
     */
    public NodeClient within(Duration other) {
        return new NodeClient(port, other, session);
    }

    /**
     * Sends an HTTP GET request to the node, without retrying on failure.
     *
     * @param path path and query, already encoded
     * @return the answer
     */
    public Answer get(String path) {
        return send(request(path).GET());
    }

    /**
     * Sends an HTTP PUT request with a plain text body to the node, without retrying on failure.
     *
     * @param path path and query, already encoded
     * @param text the body
     * @return the answer
     */
    public Answer put(String path, String text) {
        return send(request(path).header("Content-Type", "text/plain").PUT(BodyPublishers.ofString(text)));
    }

    /**
     * Sends an HTTP POST request to the node, without retrying on failure.
     *
     * @param path path and query, already encoded
     * @param type content type
     * @param body the body
     * @param key value of the header Idempotency-Key, empty for none
     * @return the answer
     */
    public Answer post(String path, String type, String body, String key) {
        HttpRequest.Builder request = request(path).header("Content-Type", type).POST(BodyPublishers.ofString(body));
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
        }
        return send(request);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private Answer send(HttpRequest.Builder request) {
        if (session != null && !session.get().isEmpty()) {
            request.header(SESSION, session.get());
        }
        try {
            HttpResponse<String> response =
                    HTTP.send(request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
            if (session != null) {
                response.headers().firstValue(SESSION).ifPresent(session::set);
            }
            return new Answer(response.statusCode(), response.body());
        } catch (ConnectException | HttpConnectTimeoutException notConnected) {
            return new Answer(Answer.NOT_SENT, String.valueOf(notConnected.getMessage()));
        } catch (IOException lost) {
            return new Answer(Answer.LOST, String.valueOf(lost.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for an answer", e);
        }
    }
}
