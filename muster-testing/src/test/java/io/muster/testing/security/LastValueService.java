package io.muster.testing.security;

import com.sun.net.httpserver.HttpServer;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;

/** A process with one node, whose state is the last value written, behind HTTP on loopback. */
final class LastValueService {
    private static volatile byte[] last = {};

    private LastValueService() {}

    /** Takes the HTTP port and a file with further configuration keys. */
    public static void main(String[] arguments) throws IOException {
        Properties keys = new Properties(System.getProperties());
        try (InputStream in = Files.newInputStream(Path.of(arguments[1]))) {
            keys.load(in);
        }
        MusterNode.Builder builder = MusterNode.builder().host("127.0.0.1").handler("default", (command, context) -> {
            last = command.clone();
            return command;
        });
        keys.stringPropertyNames().stream()
                .filter(key -> key.startsWith("muster."))
                .forEach(key -> builder.property(key, keys.getProperty(key)));
        MusterNode node = builder.start();
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", exchange -> {
            int status = 200;
            String text;
            try {
                text = answer(
                        node,
                        exchange.getRequestURI().getPath(),
                        exchange.getRequestBody().readAllBytes());
            } catch (RuntimeException e) {
                status = 503;
                text = e.toString();
            }
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    private static String answer(MusterNode node, String path, byte[] body) {
        return switch (path) {
            case "/health/ready" -> node.awaitLeader(Duration.ofSeconds(1));
            case "/muster/status" -> node.status().toString();
            case "/write" ->
                Long.toString(node.group("default")
                        .call(body, WriteOptions.of(Timeouts.seconds(9)))
                        .index());
            case "/last" -> new String(last, StandardCharsets.UTF_8);
            default ->
                Long.toString(node.metrics().entrySet().stream()
                        .filter(metric -> metric.getKey().contains(path.substring(1)))
                        .mapToLong(Map.Entry::getValue)
                        .sum());
        };
    }
}
