package io.muster.example;

import com.sun.net.httpserver.HttpServer;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/** The HTTP server that receives the example's effects. It refuses a token below the largest one of the same name. */
final class TestSink implements AutoCloseable {
    /** One effect, with the time of day of its arrival and the status of the answer. */
    record Arrival(
            String kind,
            String name,
            String node,
            long token,
            String key,
            int attempt,
            long value,
            long millis,
            int status) {}

    private final HttpServer server;
    private final List<Arrival> arrivals = new ArrayList<>();
    private final Map<String, Long> tokens = new HashMap<>();
    private volatile ToIntFunction<Arrival> answer = arrival -> 200;

    TestSink() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 128);
        server.createContext("/effects", exchange -> {
            try (exchange;
                    var reader = Json.createReader(exchange.getRequestBody())) {
                exchange.sendResponseHeaders(note(reader.readObject()), -1);
            }
        });
        server.start();
    }

    /** Returns the JVM option that sends a node's effects here. */
    String option() {
        return "-Dexample.sink.url=http://127.0.0.1:" + server.getAddress().getPort() + "/effects";
    }

    /** Sets the status for effects that are not stale. */
    void answer(ToIntFunction<Arrival> status) {
        answer = status;
    }

    private synchronized int note(JsonObject effect) {
        long token = effect.getJsonNumber("token").longValue();
        IntFunction<Arrival> with = status -> new Arrival(
                effect.getString("kind"),
                effect.getString("name"),
                effect.getString("node"),
                token,
                effect.getString("key"),
                effect.getInt("attempt"),
                effect.getJsonNumber("value").longValue(),
                System.currentTimeMillis(),
                status);
        boolean stale = token < tokens.merge(effect.getString("name"), token, Math::max);
        arrivals.add(with.apply(stale ? 409 : answer.applyAsInt(with.apply(0))));
        return arrivals.getLast().status();
    }

    /** Returns the effects of a name, in the order of their arrival. */
    synchronized List<Arrival> of(String name) {
        return arrivals.stream().filter(arrival -> arrival.name().equals(name)).toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
