package io.muster.service.management;

import io.muster.ClusterStatus;
import io.muster.Outcome;
import io.muster.codes.ServiceCodes;
import io.muster.json.Json;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Sends a request to the first of several nodes that is running and accepts it. */
record Endpoints(HttpClient http, List<URI> addresses, String token, Duration timeout, Consumer<String> warnings)
        implements OperationSender {
    /** Added to the HTTP timeout, so that the node can first report its own timeout, which has more detail. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    private static final int BODY_MAX = 64 << 20;

    private static final Duration PROBE = Duration.ofSeconds(3);

    private enum Probe {
        RUNS,
        STARTS,
        SILENT
    }

    static URI address(String text) {
        String url = text.strip().replaceAll("(/muster)?/*$", "");
        URI uri = URI.create((url.contains("://") ? url : "http://" + url) + "/muster/");
        if (!uri.getScheme().matches("(?i)https?") || uri.getHost() == null || uri.getQuery() != null) {
            throw new IllegalArgumentException("'" + text + "' is no address of a node: use http://host:port");
        }
        return uri;
    }

    Endpoints only(URI address) {
        return new Endpoints(http, List.of(address), token, timeout, warnings);
    }

    Endpoints within(Duration limit) {
        return new Endpoints(http, addresses, token, limit, warnings);
    }

    @Override
    public <T> T value(Class<T> type, Operation.Call call) {
        return read(open(call), parsed -> Json.as(parsed, type));
    }

    @Override
    public <T> List<T> list(Class<T> type, Operation.Call call) {
        return read(open(call), parsed -> {
            List<?> list = Json.as(parsed, List.class);
            return list.stream().map(each -> Json.as(each, type)).toList();
        });
    }

    @Override
    public void run(Operation.Call call) {
        read(open(call), parsed -> Json.as(parsed, Map.class));
    }

    String download(Operation.Call call) {
        return readText(open(call), text -> text);
    }

    private <T> T read(InputStream body, Function<@Nullable Object, T> convert) {
        return readText(body, text -> convert.apply(Json.parseExactly(text)));
    }

    private <T> T readText(InputStream body, Function<String, T> convert) {
        try {
            return convert.apply(text(body));
        } catch (IOException | IllegalArgumentException e) {
            throw new ManagementException(
                    0,
                    Outcome.UNKNOWN,
                    ServiceCodes.NO_RESPONSE + " cannot read the response of " + addresses + ": " + e.getMessage()
                            + "; check that these are the HTTP ports of nodes");
        }
    }

    private static String text(InputStream body) throws IOException {
        try (body) {
            byte[] bytes = body.readNBytes(BODY_MAX + 1);
            if (bytes.length > BODY_MAX) {
                throw new IOException("it has more than " + BODY_MAX + " bytes");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /**
     * Sends a call, and returns the response's body. A change is repeated on another node only if it has certainly had
     * no effect.
     */
    @Override
    public InputStream open(Operation.Call call) {
        String method = call.operation().method();
        List<String> failures = new ArrayList<>();
        ManagementException refused = null;
        Deque<URI> unasked = new ArrayDeque<>(addresses);
        Deque<URI> doubtful = new ArrayDeque<>();
        while (!unasked.isEmpty() || !doubtful.isEmpty()) {
            URI address = next(unasked, doubtful);
            try {
                HttpResponse<InputStream> response =
                        http.send(request(address, call), HttpResponse.BodyHandlers.ofInputStream());
                InputStream body = new TimedInput(response.body(), timeout.plus(MARGIN));
                if (response.statusCode() == 200) {
                    response.headers().firstValue(MINORITY).ifPresent(this::warnOfMinority);
                    return body;
                }
                refused = refusal(address, response.statusCode(), text(body), method);
                if (refused.status() != 503 || refused.outcome() != Outcome.DEFINITE) {
                    throw refused;
                }
            } catch (IOException e) {
                boolean unsent = e instanceof ConnectException
                        || e instanceof HttpConnectTimeoutException
                        || e instanceof SSLHandshakeException;
                failures.add(address.getAuthority() + " ("
                        + (e instanceof ConnectException ? "cannot connect" : e.toString()) + ")");
                if (!unsent && method.equals("POST")) {
                    throw new ManagementException(
                            0,
                            Outcome.UNKNOWN,
                            ServiceCodes.NO_RESPONSE + " no response from " + failures.getLast()
                                    + ": the change may have taken effect; check before you repeat it");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ManagementException(
                        0, Outcome.UNKNOWN, ServiceCodes.NO_RESPONSE + " interrupted while waiting for " + address);
            }
        }
        throw refused != null
                ? refused
                : new ManagementException(
                        0,
                        Outcome.DEFINITE,
                        ServiceCodes.NO_RESPONSE + " no node answered: " + String.join(", ", failures)
                                + "; check the addresses and that the nodes run");
    }

    private void warnOfMinority(String node) {
        warnings.accept(ServiceCodes.VIEW_MAY_BE_STALE + " node '" + Names.shown(node, 128)
                + "' reaches no majority of the voters: this is the view of a minority, and may be out of date");
    }

    /**
     * Takes the next address whose node runs and answers promptly. The others come last, because a request to a node
     * that hangs uses up the whole timeout, and a change cannot be repeated elsewhere afterwards.
     */
    private URI next(Deque<URI> unasked, Deque<URI> doubtful) {
        Deque<URI> starting = new ArrayDeque<>();
        while (!unasked.isEmpty()) {
            URI address = unasked.remove();
            Probe found = addresses.size() == 1 ? Probe.RUNS : probe(address);
            if (found == Probe.RUNS) {
                starting.reversed().forEach(doubtful::addFirst);
                return address;
            }
            (found == Probe.STARTS ? starting : doubtful).add(address);
        }
        starting.reversed().forEach(doubtful::addFirst);
        return doubtful.remove();
    }

    private Probe probe(URI address) {
        var answer = http.sendAsync(request(address, Operation.NODE.with()), HttpResponse.BodyHandlers.ofString());
        try {
            HttpResponse<String> response = answer.get(Waits.min(PROBE, timeout).toMillis(), TimeUnit.MILLISECONDS);
            if (response.statusCode() != 200) {
                return response.statusCode() == 401 || response.statusCode() == 403 ? Probe.RUNS : Probe.STARTS;
            }
            return Json.as(Json.parse(response.body()), NodeInfo.class).groups().stream()
                            .anyMatch(group -> group.phase() == ClusterStatus.Phase.STARTING
                                    || group.phase() == ClusterStatus.Phase.RECOVERING)
                    ? Probe.STARTS
                    : Probe.RUNS;
        } catch (InterruptedException e) {
            // The request itself reports the interrupt.
            Thread.currentThread().interrupt();
            return Probe.RUNS;
        } catch (ExecutionException | TimeoutException | IllegalArgumentException e) {
            return Probe.SILENT;
        } finally {
            answer.cancel(true);
        }
    }

    private HttpRequest request(URI address, Operation.Call call) {
        List<@Nullable Object> parameters = call.arguments();
        StringBuilder target = new StringBuilder(call.operation().path())
                .append("?timeout=")
                .append(timeout.toMillis())
                .append("ms");
        StringJoiner body = new StringJoiner(",", "{", "}").setEmptyValue("");
        for (int i = 0; i < parameters.size(); i += 2) {
            Object value = parameters.get(i + 1);
            if (value instanceof Value document) {
                body.add(Json.write(parameters.get(i)) + ":" + document.json());
            } else if (value != null) {
                for (Object each : value instanceof List<?> several ? several : List.of(value)) {
                    target.append('&')
                            .append(parameters.get(i))
                            .append('=')
                            .append(URLEncoder.encode(each.toString(), StandardCharsets.UTF_8)
                                    .replace("+", "%20"));
                }
            }
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve(target.toString()))
                .method(
                        call.operation().method(),
                        body.length() == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body.toString()))
                .header("Muster-Request", "client")
                .timeout(timeout.plus(MARGIN));
        if (body.length() > 0) {
            request.header("Content-Type", "application/json");
        }
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return request.build();
    }

    private static ManagementException refusal(URI address, int status, String body, String method) {
        String message = ServiceCodes.NO_RESPONSE + " " + address + " answered with HTTP " + status
                + ": check the address and the token";
        Outcome outcome = status >= 500 && method.equals("POST") ? Outcome.UNKNOWN : Outcome.DEFINITE;
        try {
            if (Json.parse(body) instanceof Map<?, ?> error && error.get("outcome") instanceof String name) {
                message = String.valueOf(error.get("message"));
                // An outcome that only a newer node knows does not prove that nothing has changed.
                outcome = Stream.of(Outcome.values())
                        .filter(known -> known.name().equals(name))
                        .findFirst()
                        .orElse(Outcome.UNKNOWN);
            }
        } catch (IllegalArgumentException e) {
            // A proxy or another service has answered.
        }
        return new ManagementException(status, outcome, message);
    }
}
