package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Await;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Places orders with JPA and the outbox on PostgreSQL, under rollbacks and a kill of the node around each commit. */
class JpaOrdersIT {
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final Duration START = Timeouts.minutes(4);

    /** Committed orders whose step must fail, each with a part of its failure. */
    private static final Map<String, String> FAILING =
            Map.of("unflushable", "purpose", "marked", "MUSTER-0877", "checked", "the card was declined");

    private static final List<String> ROLLED_BACK = List.of("thrown", "invalid", "before-order");
    private static final List<String> PAID = List.of("after-order", "after-step", "before-step", "first", "last");

    private PostgresServer database;
    private Server server;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
        if (database != null) {
            database.close();
        }
    }

    @Test
    void quarkus() throws IOException {
        run(Platform.QUARKUS);
    }

    @Test
    void wildfly() throws IOException {
        run(Platform.WILDFLY);
    }

    @Test
    void liberty() throws IOException {
        run(Platform.LIBERTY);
    }

    private void run(Platform runtime) throws IOException {
        database = PostgresServer.start();
        query("create table orders (id varchar primary key);"
                + " create table payments (id varchar primary key, purpose varchar not null)");
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target/runs")), runtime + "-JPA-");
        server = new Server(runtime, Path.of(System.getProperty("java.home")), "n1", directory);
        server.useDatabase(database.jdbcUrl());
        start();
        failures();
        killAroundTheCommits();
        start();
        assertEquals("last", server.call("place", "last"));
        PAID.forEach(order -> assertEquals("COMPLETED", end(order), order));
        assertEquals("2", server.call("deposit", "before-call"));
        assertEquals("2", server.call("deposit", "after-call"));
        Await.until(
                "an empty outbox",
                TIMEOUT,
                () -> query("select 1 from muster_outbox").isEmpty());
        ROLLED_BACK.forEach(order -> assertEquals("absent", server.call("state", order), order));

        assertEquals(sorted(PAID, FAILING.keySet()), sorted(query("select id from orders"), List.of()));
        List<String> others = List.of(
                "attempt of checked",
                "refund of first",
                "before-call",
                "second before-call",
                "after-call",
                "second after-call");
        assertEquals(sorted(PAID, others), sorted(query("select purpose from payments"), List.of()));
    }

    private void start() throws IOException {
        server.start(server.peer());
        Await.until("readiness; see " + server.directory(), START, server::ready);
    }

    private void failures() {
        assertEquals("first", server.call("place", "first"));
        assertEquals("COMPLETED", end("first"));
        for (String order : List.of("thrown", "invalid")) {
            assertTrue(server.call("place", order).startsWith("failed"), order);
        }
        FAILING.forEach((order, failure) -> {
            assertEquals(order, server.call("place", order));
            String end = end(order);
            assertTrue(end.startsWith("FAILED") && end.contains(failure), end);
        });
        for (String where : List.of("database", "method")) {
            String late = server.call("linger", where);
            assertTrue(late.contains("did not finish within"), late);
        }
        assertEquals("null", server.call("refund", "first"));
    }

    private void killAroundTheCommits() {
        // The last pause is brief, so that the kill comes before the relay of forgotten rows.
        for (String id :
                List.of("before-step", "after-step", "before-call", "after-call", "before-order", "after-order")) {
            server.call("arm", id);
            Thread.startVirtualThread(() -> server.get("/shop/" + (id.endsWith("call") ? "tell/" : "place/") + id));
            Await.until(
                    "the pause " + id, TIMEOUT, () -> server.call("reached", id).equals("true"));
        }
        server.kill();
        assertEquals(
                List.of("after-call", "after-step"),
                query("select purpose from payments where purpose ~ '^(before|after)' order by 1"));
        assertEquals(List.of("after-order"), query("select id from orders where id like '%-order'"));
    }

    private String end(String order) {
        Await.until(
                "the end of " + order,
                TIMEOUT,
                () -> server.call("state", order).matches("(?s)COMPLETED|FAILED.*"));
        return server.call("state", order);
    }

    private static List<String> sorted(Collection<String> some, Collection<String> more) {
        return Stream.concat(some.stream(), more.stream()).sorted().toList();
    }

    private List<String> query(String sql) {
        try (Connection connection = DriverManager.getConnection(database.jdbcUrl());
                Statement statement = connection.createStatement()) {
            List<String> values = new ArrayList<>();
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
            return values;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
