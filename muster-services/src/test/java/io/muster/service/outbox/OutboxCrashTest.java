package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.topic.TopicMessage;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.testing.process.Await;
import io.muster.testing.process.MariaDbServer;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the process of a {@link Shop} before and after its commits, on real databases. */
@Tag("deep")
@Tag("external")
class OutboxCrashTest {
    private static final Duration TIMEOUT = Timeouts.seconds(90);

    @TempDir
    Path directory;

    @Test
    void onPostgresExactlyTheCommittedOrdersArePaidOnce() throws Exception {
        try (PostgresServer server = PostgresServer.start()) {
            check(server.jdbcUrl());
        }
    }

    @Test
    void onMariaDbExactlyTheCommittedOrdersArePaidOnce() throws Exception {
        try (MariaDbServer server = MariaDbServer.start()) {
            check(server.jdbcUrl());
        }
    }

    private void check(String url) throws Exception {
        String data = directory.resolve("data").toString();
        try (Connection connection = DriverManager.getConnection(url);
                FreePort port = FreePort.lease()) {
            Shop.execute(connection, "create table orders (id varchar(40) primary key)");
            Shop.execute(connection, "create table payments (id varchar(40), orders_seen integer)");
            runAndKill(url, data, port.number(), "staged");
            assertEquals(4, column(connection, "select seq from muster_outbox").size());
            runAndKill(url, data, port.number(), "load");
            List<String> orders = column(connection, "select id from orders");
            assertTrue(orders.containsAll(List.of("sent", "unsent", "order-29")), orders::toString);
            assertTrue(orders.stream().noneMatch(id -> id.matches("open|undone.*")), orders::toString);

            try (Services services = Shop.start(url, data, port.number())) {
                Await.until(
                        "all orders are paid",
                        TIMEOUT,
                        () -> column(connection, "select seq from muster_outbox")
                                        .isEmpty()
                                && executions(services).stream()
                                        .allMatch(info -> info.state().closed()));

                assertEquals(
                        orders,
                        executions(services).stream()
                                .map(WorkflowInfo::key)
                                .sorted()
                                .toList());
                assertEquals(orders, column(connection, "select id from payments"));
                assertEquals(List.of("1"), column(connection, "select distinct orders_seen from payments"));
                assertEquals(orders, published(services).stream().sorted().toList());
                checkOrder(services, url);
                checkDeadLetter(services, url);
            }
        }
    }

    private static List<String> published(Services services) {
        return services.topics().durable("orders", String.class).read(0, 1000).stream()
                .map(TopicMessage::value)
                .toList();
    }

    /** The transactions select a schema without Muster's tables, as those of a tenant do. */
    private static void checkOrder(Services services, String url) throws SQLException {
        List<String> expected = new ArrayList<>(published(services));
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            connection.setSchema("information_schema");
            connection.setCatalog("information_schema");
            for (int i = 0; i < 60; i++) {
                expected.add("next-" + i);
                ConnectionOutbox writer = services.outbox().on(connection);
                writer.publish(services.topics().durable("orders", String.class), expected.getLast());
                writer.commit();
            }
        }
        Await.until("all are published", TIMEOUT, () -> published(services).size() == expected.size());
        assertEquals(expected, published(services));
    }

    /** Runs the statements of dead letters on this database, beside an open transaction that must not delay them. */
    private static void checkDeadLetter(Services services, String url) throws SQLException {
        Outbox outbox = services.outbox();
        try (Connection open = DriverManager.getConnection(url);
                Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            ConnectionOutbox writer = outbox.on(connection);
            writer.signal(services.workflows().execution("fulfil", "unknown \uD83D\uDE00"), "s", 1);
            Shop.order(services, open, "late");
            writer.commit();
            Await.until(
                    "the signal is refused",
                    TIMEOUT,
                    () -> !outbox.deadLetters("", 1).isEmpty());
            OutboxDeadLetter letter = outbox.deadLetters("", 1).getFirst();
            assertEquals("fulfil/unknown \uD83D\uDE00", letter.target());
            assertTrue(outbox.retry(letter.id()));
            Await.until("the signal is refused again", TIMEOUT, () -> outbox.drop(letter.id()));
        }
    }

    private static List<WorkflowInfo> executions(Services services) {
        return services.workflows().list(WorkflowQuery.ALL.withLimit(1000)).executions();
    }

    private void runAndKill(String url, String data, int port, String mode) throws Exception {
        Path output = directory.resolve(mode + ".log");
        Process shop = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Shop.class.getName(),
                        url,
                        data,
                        Integer.toString(port),
                        mode)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Await.until("the shop is ready", TIMEOUT, () -> read(output).contains(Shop.READY) || !shop.isAlive());
            assertTrue(shop.isAlive(), () -> read(output));
        } finally {
            assertTrue(shop.destroyForcibly().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> column(Connection connection, String query) {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values.stream().sorted().toList();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
