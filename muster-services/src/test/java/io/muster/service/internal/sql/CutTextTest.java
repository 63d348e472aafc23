package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Half an emoji in the commands of services, while a member is absent and the leaders have not met it. */
@Tag("slow")
class CutTextTest {
    private static final String CUT = "a\ud83d";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final JdbcDataSource database = new JdbcDataSource();

    public interface Notes {
        @Rpc(persisted = true, sql = true)
        String add() throws SQLException;
    }

    public interface Steps {
        String add() throws SQLException;
    }

    private record StoredNotes(EntityContext self) implements Notes {
        @Override
        public String add() throws SQLException {
            return insert(self.connection());
        }
    }

    private record Noting(Steps steps) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) throws SQLException {
            return steps.add();
        }
    }

    private static String insert(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute("insert into notes values (1)");
        }
        return CUT;
    }

    @BeforeEach
    void createDatabase() throws SQLException {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement()) {
            statement.execute("create table notes (line int)");
        }
    }

    private int rows() throws SQLException {
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select count(*) from notes")) {
            row.next();
            return row.getInt(1);
        }
    }

    private void register(Services services) {
        services.useDataSource(database);
        services.entities()
                .register(EntityType.<Notes>builder("notes", Notes.class, StoredNotes::new)
                        .maxDeliveries(1)
                        .build());
        WorkflowRegistry registry = services.workflowRegistry();
        Steps steps = registry.activities(
                Steps.class,
                () -> insert(registry.activityContext().connection()),
                method -> ActivityOptions.DEFAULT.withSql(true));
        registry.register(Noting.class, WorkflowOptions.named("noting"), () -> new Noting(steps));
    }

    /** Starts a cluster, loses one member before its groups have a leader, and restarts the others. */
    private ServiceCluster withAbsentMember() {
        ServiceCluster cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "1"),
                this::register,
                Service.ENTITIES,
                Service.WORKFLOWS,
                Service.COLLECTIONS);
        cluster.sim().runFor(Duration.ofMillis(100));
        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().restart("n1");
        cluster.sim().restart("n2");
        cluster.sim().runFor(Duration.ofSeconds(10));
        return cluster;
    }

    private static WorkflowState outcomeOfStep(Services services) throws Exception {
        services.workflows().start(Noting.class, "key", "");
        return services.workflows().execution("noting", "key").await(LIMIT).state();
    }

    @Test
    void theLevelOfAShardVouchesForAnAbsentMember() throws Exception {
        try (ServiceCluster cluster = withAbsentMember()) {
            Services services = cluster.on("n1");
            assertEquals(CUT, services.entities().of(Notes.class).get("a").add());
            assertEquals(WorkflowState.COMPLETED, outcomeOfStep(services));
            assertEquals(2, rows());
        }
    }

    @Test
    void oneGroupVouchesForAnother() {
        try (ServiceCluster cluster = withAbsentMember()) {
            var map = cluster.on("n1").collections().map("texts", String.class, String.class);
            map.put("a", CUT);
            assertEquals(CUT, map.get("a"));
        }
    }
}
