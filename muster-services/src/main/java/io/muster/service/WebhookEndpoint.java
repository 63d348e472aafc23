package io.muster.service;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codes.ConfigCodes;
import io.muster.service.internal.Names;
import io.muster.service.internal.config.ServiceKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The configured address of the alert webhook. Messages name only its host, because the rest is often a secret. */
final class WebhookEndpoint {
    private static final String URL = ServiceKeys.ALERTS_WEBHOOK_URL.name();
    private static final String TOKEN = ServiceKeys.ALERTS_WEBHOOK_TOKEN.name();

    record Failure(String text, boolean retryable) {}

    private final URI uri;
    private final String token;

    private WebhookEndpoint(URI uri, String token) {
        this.uri = uri;
        this.token = token;
    }

    static Optional<WebhookEndpoint> of(MusterConfig config) {
        String token = config.get(ServiceKeys.ALERTS_WEBHOOK_TOKEN).orElse("");
        if (!token.matches("[!-~]*")) {
            throw rejected(TOKEN, "has spaces or characters outside ASCII: give the token without 'Bearer'");
        }
        return config.get(ServiceKeys.ALERTS_WEBHOOK_URL).map(url -> new WebhookEndpoint(parse(url), token));
    }

    private static URI parse(String url) {
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException e) {
            throw rejected(URL, e.getReason() + " at index " + e.getIndex() + ": correct or percent-encode it");
        }
        if (!url.matches("(?i)https?://.*") || uri.getHost() == null || uri.getPort() > 0xffff) {
            throw rejected(URL, "is no HTTP address: use the form https://host:port/path");
        }
        if (uri.getRawUserInfo() != null) {
            throw rejected(URL, "has a user name, which would not be sent: remove it, and set " + TOKEN);
        }
        return uri;
    }

    static DeploymentRejectedException rejected(String key, String text) {
        return new DeploymentRejectedException(List.of(ConfigCodes.BAD_VALUE + " " + key + ": " + text));
    }

    static HttpClient newClient() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .build();
    }

    /** Posts once, and returns null on success. */
    @Nullable
    Failure post(HttpClient http, String json, Duration timeout) throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .timeout(timeout)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            HttpResponse<InputStream> response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            // Closes the body without reading it, because it may be endless.
            response.body().close();
            int status = response.statusCode();
            String text = uri.getHost() + " answered with HTTP " + status
                    + (status / 100 == 3 ? ", and redirects are not followed" : "");
            return status / 100 == 2 ? null : new Failure(text, status >= 500 || status == 408 || status == 429);
        } catch (IOException | RuntimeException e) {
            return new Failure(uri.getHost() + " did not answer (" + Names.shown(e.toString(), 200) + ")", true);
        }
    }
}
