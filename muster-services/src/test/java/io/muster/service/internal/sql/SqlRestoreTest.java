package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.entity.DeadLetterException;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.StoredMessage;
import io.muster.service.management.SqlOperations;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL steps of a restored cluster, on a database that has the rows of the time after the backup. */
@Tag("deep")
class SqlRestoreTest {
    private static final Duration LIMIT = Timeouts.seconds(60);

    private final JdbcDataSource database = new JdbcDataSource();
    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    public interface Stock {
        @Rpc(persisted = true, sql = true)
        int add(int amount);

        @Rpc(persisted = true, sql = true)
        byte[] report() throws SQLException;
    }

    public interface Warehouse {
        void ship(String address) throws SQLException;
    }

    private record StoredStock(EntityContext self) implements Stock {
        @Override
        public int add(int amount) {
            try {
                note(self.connection(), "add " + amount);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
            self.save(self.state(Integer.class).orElse(0) + amount);
            return self.state(Integer.class).orElseThrow();
        }

        @Override
        public byte[] report() throws SQLException {
            note(self.connection(), "report");
            return new byte[100_000];
        }
    }

    private record Shipping(Warehouse warehouse) implements WorkflowCode<String, Void> {
        @Override
        public Void run(String input, WorkflowContext wf) throws SQLException {
            warehouse.ship(wf.receive("address", String.class));
            return null;
        }
    }

    private static void note(Connection connection, String line) throws SQLException {
        try (var insert = connection.prepareStatement("insert into notes values (?)")) {
            insert.setString(1, line);
            insert.execute();
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> notes() throws SQLException {
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select line from notes order by line")) {
            List<String> lines = new ArrayList<>();
            while (rows.next()) {
                lines.add(rows.getString(1));
            }
            return lines;
        }
    }

    @BeforeEach
    void createDatabase() throws SQLException {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        execute("create table notes (line varchar)");
    }

    private Services start(String name) {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.DEVELOPMENT)
                .clusterName("shop")
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory.resolve(name))
                .property("muster.shards", "1")
                .property("muster.write.timeout", "30s")
                .property("muster.limits.command-size", "64KiB");
        Services services = Services.start(node, Service.ENTITIES, Service.WORKFLOWS);
        services.useDataSource(database);
        services.entities()
                .register(EntityType.<Stock>builder("stock", Stock.class, StoredStock::new)
                        .maxDeliveries(1)
                        .build());
        Warehouse warehouse = services.workflowRegistry()
                .activities(
                        Warehouse.class,
                        address -> note(
                                services.workflowRegistry().activityContext().connection(), "ship " + address),
                        method -> ActivityOptions.DEFAULT.withSql(true));
        services.workflowRegistry()
                .register(Shipping.class, WorkflowOptions.named("shipping"), () -> new Shipping(warehouse));
        return services;
    }

    private Services restore() throws Exception {
        DataDirectory.at(directory.resolve("new")).restore(new ByteArrayInputStream(backup.toByteArray()));
        Services restored = start("new");
        assertEquals(List.of(), new CopyResumption(restored.node()).resumeAll(LIMIT));
        return restored;
    }

    private static void ship(Services services, String key, String address) {
        services.workflows().handle(Shipping.class, key).signal("address", address);
    }

    @Test
    void anActivityReusesItsOwnOutcomeAndParksAtThatOfAnother() throws Exception {
        try (Services old = start("old")) {
            old.workflows().start(Shipping.class, "same", "");
            old.workflows().start(Shipping.class, "changed", "");
            old.backup(backup, LIMIT);
            ship(old, "same", "Oslo");
            ship(old, "changed", "Bern");
            old.workflows().handle(Shipping.class, "same").join(LIMIT);
            old.workflows().handle(Shipping.class, "changed").join(LIMIT);
        }
        try (Services restored = restore()) {
            ship(restored, "same", "Oslo");
            restored.workflows().handle(Shipping.class, "same").join(LIMIT);
            ship(restored, "changed", "Rome");
            WorkflowHandle<Void> changed = restored.workflows().handle(Shipping.class, "changed");
            Await.until("it is parked", LIMIT, () -> changed.describe().state() == WorkflowState.PARKED);
            assertTrue(changed.describe().failure().contains("MUSTER-0870"), changed.describe()::toString);
            assertEquals(List.of("ship Bern", "ship Oslo"), notes());

            execute("delete from muster_effect");
            changed.resume();
            changed.join(LIMIT);
            assertEquals(List.of("ship Bern", "ship Oslo", "ship Rome"), notes());
        }
    }

    private static String send(Services services, String method, String path, String query) throws IOException {
        Map<String, String> headers = Map.of("Muster-Request", "1");
        ApiResponse response = new ManagementApi(services, key -> Optional.empty())
                .handle(new ApiRequest(
                        method,
                        path,
                        query,
                        headers::get,
                        InputStream.nullInputStream(),
                        "ada",
                        "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        assertEquals(200, response.status(), () -> out.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8);
    }

    private static WorkflowHandle<Void> order(Services services, String key) {
        WorkflowHandle<Void> run = services.workflows().start(Shipping.class, key, "");
        ship(services, key, key);
        return run;
    }

    @Test
    void aLostExecutionIsListedAndDoesNotRepeatItsSqlUntilAnOperatorAgrees() throws Exception {
        try (Services old = start("old")) {
            order(old, "done").join(LIMIT);
            old.workflows().start(Shipping.class, "open", "");
            old.backup(backup, LIMIT);
            order(old, "open").join(LIMIT);
            order(old, "lost").join(LIMIT);
            old.entities().of(Stock.class).get("bolts").add(1);
        }
        try (Services restored = restore()) {
            WorkflowHandle<Void> again = order(restored, "lost");
            Await.until("it is parked", LIMIT, () -> again.describe().state() == WorkflowState.PARKED);
            order(restored, "open").join(LIMIT);
            order(restored, "new").join(LIMIT);
            assertEquals(List.of("add 1", "ship done", "ship lost", "ship new", "ship open"), notes());
            List<SqlOperations.Ahead> ahead = ((List<?>) Json.parse(send(restored, "GET", "sql/ahead", "")))
                    .stream()
                            .map(entry -> Json.as(entry, SqlOperations.Ahead.class))
                            .sorted(Comparator.comparing(SqlOperations.Ahead::key))
                            .toList();
            assertEquals(
                    List.of(
                            "entity stock/bolts false",
                            "execution shipping/lost true",
                            "execution shipping/open false"),
                    ahead.stream()
                            .map(it -> it.kind() + " " + it.type() + "/" + it.key() + " " + it.lost())
                            .toList());
            String id = ahead.get(1).id();
            assertTrue(again.describe().failure().matches(".*MUSTER-0982.*" + id + ".*"), again.describe()::failure);

            send(restored, "POST", "sql/ahead/dismiss", "id=" + id);
            again.resume();
            again.join(LIMIT);
            assertEquals(2, Collections.frequency(notes(), "ship lost"));
        }
    }

    @Test
    void anOldOutcomeDoesNotOverwriteANewerState() throws Exception {
        String id;
        try (Services old = start("old")) {
            execute("alter table notes rename to absent");
            id = old.entities().of(Stock.class).ref("bolts").tell(stock -> stock.add(10));
            Await.until(
                    "the call is dead",
                    LIMIT,
                    () -> !old.entities().of(Stock.class).deadLetters("bolts").isEmpty());
            execute("alter table absent rename to notes");
            old.backup(backup, LIMIT);
            old.entities().requeue(id);
            assertEquals(10, old.entities().of(Stock.class).get("bolts").add(0));
        }
        try (Services restored = restore()) {
            Stock bolts = restored.entities().of(Stock.class).get("bolts");
            assertEquals(500, bolts.add(500));
            restored.entities().requeue(id);
            assertEquals(501, bolts.add(1));
            StoredMessage dead =
                    restored.entities().of(Stock.class).deadLetters("bolts").getFirst();
            assertTrue(dead.failure().contains("MUSTER-0870"), dead::failure);
        }
    }

    @Test
    void sqlIsRolledBackIfItsOutcomeDoesNotFitACommand() throws Exception {
        try (Services services = start("old")) {
            assertThrows(
                    DeadLetterException.class,
                    services.entities().of(Stock.class).get("bolts")::report);
            assertEquals(List.of(), notes());
        }
    }
}
