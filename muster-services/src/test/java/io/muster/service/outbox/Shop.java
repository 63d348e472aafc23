package io.muster.service.outbox;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/** An application of one node, which takes orders through plain JDBC until a test kills its process. */
final class Shop {
    /** Printed when the process is in the state in which it is to be killed. */
    static final String READY = "ready for the kill";

    private static volatile String blockedStatement = "none";
    private static final Semaphore BLOCKED = new Semaphore(0);

    private Shop() {}

    interface Payments {
        void pay(String order) throws SQLException;
    }

    record Fulfil(Payments payments) implements WorkflowCode<String, String> {
        @Override
        public String run(String order, WorkflowContext wf) throws SQLException {
            payments.pay(order);
            return order;
        }
    }

    static Services start(String url, String directory, int port) {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(port)
                .property("muster.peers", "n1=127.0.0.1:" + port)
                .property("muster.shards", "1")
                .property("muster.data.dir", directory);
        Services services = Services.start(builder, Service.WORKFLOWS, Service.TOPICS, Service.OUTBOX);
        services.useDataSource(Intercepted.source(() -> DriverManager.getConnection(url), Shop::blockIfAsked));
        WorkflowRegistry registry = services.workflowRegistry();
        Payments payments = registry.activities(
                Payments.class,
                order -> execute(
                        registry.activityContext().connection(),
                        "insert into payments select ?, count(*) from orders where id = ?",
                        order,
                        order),
                method -> ActivityOptions.DEFAULT.withSql(true));
        registry.register(Fulfil.class, WorkflowOptions.named("fulfil"), () -> new Fulfil(payments));
        return services;
    }

    private static void blockIfAsked(String sql) {
        if (sql.startsWith(blockedStatement)) {
            BLOCKED.release();
            awaitKill();
        }
    }

    private static void awaitKill() {
        while (true) {
            LockSupport.park();
        }
    }

    static void execute(Connection connection, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            statement.execute();
        }
    }

    /** Writes an order without committing it. Unlike a start, its message would show a repetition. */
    static ConnectionOutbox order(Services services, Connection connection, String id) throws SQLException {
        connection.setAutoCommit(false);
        execute(connection, "insert into orders values (?)", id);
        ConnectionOutbox outbox = services.outbox().on(connection);
        outbox.publish(services.topics().durable("orders", String.class), id);
        outbox.start(Fulfil.class, id, id);
        return outbox;
    }

    /** Takes the URL, the data directory, the port, and the mode {@code load} or {@code staged}. */
    public static void main(String[] arguments) throws Exception {
        Services services = start(arguments[0], arguments[1], Integer.parseInt(arguments[2]));
        services.topics().durable("orders", String.class).retain(Retention.DEFAULT);
        try (Connection connection = DriverManager.getConnection(arguments[0])) {
            if (arguments[3].equals("load")) {
                load(services, connection);
            } else {
                blockedStatement = OutboxFixture.DELETE;
                order(services, connection, "sent").commit();
                BLOCKED.acquire();
                blockedStatement = OutboxFixture.UPDATE;
                order(services, connection, "unsent").commit();
                BLOCKED.acquire();
                order(services, connection, "open");
                System.out.println(READY);
            }
            awaitKill();
        }
    }

    private static void load(Services services, Connection connection) throws SQLException {
        for (int i = 0; i < 60; i++) {
            if (i == 30) {
                System.out.println(READY);
            }
            if (i % 3 == 0) {
                order(services, connection, "undone-" + i);
                connection.rollback();
            } else {
                order(services, connection, "order-" + i).commit();
            }
        }
    }
}
