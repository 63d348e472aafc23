package io.muster.example;

import io.muster.MusterConfig;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/**
 * The outside system in which the example's locks, singleton, schedules, wallets and orders have their effects. Each
 * effect is one POST to {@code example.sink.url}. Without that key, effects are only logged.
 */
@ApplicationScoped
public class Sink {
    /** The sink took the effect. */
    static final int TAKEN = 200;
    /** The sink has seen a larger token for the effect's name. */
    static final int STALE = 409;
    /** The sink did not answer, so the effect may or may not have arrived. */
    static final int NO_ANSWER = 0;

    private static final Logger LOG = System.getLogger(Sink.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private @Nullable Target target;
    private String node = "";

    private record Target(URI uri, HttpClient client) {}

    /** One effect; see the fields of the same names in the request body. */
    record Effect(String kind, String name, long token, String key, int attempt, long value) {
        static Effect of(String kind, String name, long token, long value) {
            return new Effect(kind, name, token, "", 1, value);
        }
    }

    /** Called by the container. */
    public Sink() {}

    @Inject
    void configure(MusterConfig muster, Config config) {
        node = muster.node().id();
        target = config.getOptionalValue("example.sink.url", String.class)
                .filter(url -> !url.isBlank())
                .map(url -> new Target(
                        loopback(url.strip()),
                        HttpClient.newBuilder()
                                .version(HttpClient.Version.HTTP_1_1)
                                .followRedirects(HttpClient.Redirect.NEVER)
                                .proxy(HttpClient.Builder.NO_PROXY)
                                .connectTimeout(TIMEOUT)
                                .build()))
                .orElse(null);
    }

    /** Makes the container create this bean at once, so that a wrong URL fails the start before the node runs. */
    void check(@Observes @Priority(0) @Initialized(ApplicationScoped.class) Object event) {
        LOG.log(Level.DEBUG, () -> "effects go to " + (target == null ? "the log" : target.uri()));
    }

    static URI loopback(String url) {
        URI uri = URI.create(url);
        if (!"http".equalsIgnoreCase(uri.getScheme()) || !isLoopback(uri.getHost())) {
            throw new IllegalArgumentException("example.sink.url is '" + url + "': use an HTTP server on a loopback"
                    + " address, such as http://127.0.0.1:18099/effects");
        }
        return uri;
    }

    /** Decides by the text alone, so that no name is ever looked up. */
    static boolean isLoopback(@Nullable String host) {
        return host != null
                && host.matches("(?i)localhost|127(\\.(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3}|\\[(::|(0:){7})1]");
    }

    boolean configured() {
        return target != null;
    }

    /**
     * Sends an effect once, and returns the status of the answer or {@link #NO_ANSWER}. An interrupt does not end the
     * wait, so the caller always learns whether its token was stale.
     */
    int send(Effect effect) {
        String body = Rest.JSON
                .createObjectBuilder()
                .add("kind", effect.kind())
                .add("name", effect.name())
                .add("node", node)
                .add("token", effect.token())
                .add("key", effect.key())
                .add("attempt", effect.attempt())
                .add("value", effect.value())
                .build()
                .toString();
        Target known = target;
        if (known == null) {
            LOG.log(Level.DEBUG, () -> "effect " + body);
            return TAKEN;
        }
        HttpRequest request = HttpRequest.newBuilder(known.uri())
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return known.client()
                .sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, _) -> response == null ? NO_ANSWER : response.statusCode())
                .join();
    }
}
