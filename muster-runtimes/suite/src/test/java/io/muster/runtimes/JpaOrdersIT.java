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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Places orders and sells seats with JPA and the outbox on PostgreSQL, under rollbacks, vetoes and a kill. */
class JpaOrdersIT {
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final Duration START = Timeouts.minutes(4);

    /** Committed orders whose step must fail, each with a part of its failure. */
    private static final Map<String, String> FAILING =
            Map.of("unflushable", "purpose", "marked", "MUSTER-0877", "checked", "the card was declined");

    private static final List<String> ROLLED_BACK = List.of("thrown", "invalid", "before-order");
    private static final List<String> PAID = List.of("after-order", "after-step", "before-step", "first", "last");

    /** The points after each line of a purchase. */
    private static final List<String> SALE_PAUSES =
            List.of("held", "persisted", "enqueued", "before-sale", "after-sale");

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
    void helidon() throws IOException {
        run(Platform.HELIDON);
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
                + " create table payments (id varchar primary key, purpose varchar not null);"
                + " create table purchases (id varchar primary key,"
                + " seat varchar unique deferrable initially deferred)");
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target/runs")), runtime + "-JPA-");
        server = new Server(runtime, Path.of(System.getProperty("java.home")), "n1", directory);
        server.useDatabase(database.jdbcUrl());
        start();
        failures();
        purchases();
        killAroundTheCommits();
        start();
        purchasesAfterTheKill();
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
        assertEquals(
                sorted(PAID, others),
                sorted(query("select purpose from payments where purpose !~ '^ticket '"), List.of()));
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

    private void purchases() {
        List<String> answers;
        try (ExecutorService buyers = Executors.newVirtualThreadPerTaskExecutor()) {
            answers = IntStream.range(0, 12)
                    .mapToObj(i ->
                            CompletableFuture.supplyAsync(() -> server.call("buy", "o" + i + "@A" + i % 3), buyers))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        }
        assertEquals(3, Collections.frequency(answers, "true"), answers::toString);
        assertEquals(List.of("true", "true"), List.of(server.call("buy", "again@B"), server.call("buy", "again@B")));
        awaitAgreement();

        server.call("pause", "deliveries");
        assertEquals("true", server.call("buy", "slow@C"));
        Await.until(
                "a veto after the hold",
                TIMEOUT,
                () -> server.call("buy", "rival@C").startsWith("failed"));
        server.call("resume", "deliveries");
        awaitAgreement();
        assertEquals("false", server.call("buy", "rival@C"));
    }

    private void purchasesAfterTheKill() {
        assertEquals(List.of("after-sale"), query("select id from purchases where id = seat"));
        awaitAgreement();
        SALE_PAUSES.forEach(id -> assertEquals("true", server.call("buy", id + "@" + id), id));
        awaitAgreement();
    }

    /** Waits until the bean and the tickets agree with the rows. */
    private void awaitAgreement() {
        List<String> rows = query("select id from purchases order by seat collate \"C\"");
        Supplier<List<String>> tickets =
                () -> sorted(query("select substr(purpose, 8) from payments where purpose ~ '^ticket'"), List.of());
        Await.until(
                "the seats and tickets of " + rows,
                TIMEOUT,
                () -> server.call("buyers", "-").equals(rows.toString())
                        && tickets.get().equals(sorted(rows, List.of())));
    }

    private void pauseAt(String operation, String id, String argument) {
        server.call("arm", id);
        Thread.startVirtualThread(() -> server.get("/shop/" + operation + "/" + argument));
        Await.until("the pause " + id, TIMEOUT, () -> server.call("reached", id).equals("true"));
    }

    private void killAroundTheCommits() {
        SALE_PAUSES.subList(0, SALE_PAUSES.size() - 1).forEach(id -> pauseAt("buy", id, id + "@" + id));
        // The last pauses are brief, so that the kill comes before the relay of forgotten rows.
        for (String id :
                List.of("before-step", "after-step", "before-call", "after-call", "before-order", "after-order")) {
            pauseAt(id.endsWith("call") ? "tell" : "place", id, id);
        }
        pauseAt("buy", "after-sale", "after-sale@after-sale");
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
