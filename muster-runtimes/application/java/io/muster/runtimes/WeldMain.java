package io.muster.runtimes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.cdi.Cluster;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** Serves the operations and readiness on Weld SE, which has neither REST nor health. */
public final class WeldMain {
    private WeldMain() {}

    public static void main(String[] arguments) throws IOException {
        SeContainer container = SeContainerInitializer.newInstance().initialize();
        Cluster cluster = container.select(Cluster.class).get();
        Shop shop = container.select(Shop.class).get();
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.getInteger("server.port")), 0);
        server.createContext(
                "/health/ready", exchange -> answer(exchange, cluster.glance().ready() ? 200 : 503, "muster"));
        server.createContext("/shop", exchange -> {
            String[] path = exchange.getRequestURI().getPath().split("/", -1);
            try {
                answer(exchange, 200, shop.call(path[2], path[3]));
            } catch (Exception e) {
                answer(exchange, 503, e.toString());
            }
        });
        server.start();
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
