package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.service.compatibility.ReleasedTables;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.sql.SqlOperation.Mode;
import io.muster.service.internal.sql.SqlSteps.Committed;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs SQL steps on the tables {@code muster_effect} and {@code muster_fence} as a release left them. */
class OldEffectsTest {
    private static final long TOKEN = 7;
    private static final Bytes THEN = Bytes.of(new byte[] {1});
    private static final Bytes NOW = Bytes.of(new byte[] {2});
    private static final StepOwner OWNER = new StepOwner(StepOwner.EXECUTION, "order", "o1", "first run");

    private DataSource database;
    private JdbcSteps steps;

    @BeforeEach
    void open() throws SQLException {
        JdbcStepsTest setup = new JdbcStepsTest();
        database = setup.newDatabase();
        steps = setup.node(database);
    }

    @ParameterizedTest
    @ValueSource(strings = {"674c547d", "4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void committedStepsKeepTheirOutcomesAndTheFenceHolds(String release) throws IOException, SQLException {
        try (Connection connection = database.getConnection()) {
            ReleasedTables.load(connection, release, "effects");
        }
        assertInstanceOf(SqlSteps.Fenced.class, run(TOKEN - 1, "new", "book", Mode.CHECKED, NOW));
        for (Mode mode : Mode.values()) {
            assertEquals(new Committed(THEN), run(TOKEN + 1, mode.name(), "book", mode, NOW), mode::name);
        }
        assertInstanceOf(SqlSteps.Parked.class, run(TOKEN + 1, "CHECKED", "refund", Mode.CHECKED, NOW));
        assertEquals(new Committed(NOW), run(TOKEN + 1, "new", "book", Mode.CHECKED, NOW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void aStepKeepsItsOwnerApartFromItsOutcome(String release) throws IOException, SQLException {
        List<StepOwner> owners = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            ReleasedTables.load(connection, release, "effects");
            try (ResultSet rows = statement.executeQuery("select result from muster_effect")) {
                while (rows.next()) {
                    owners.add(SqlOperation.ownerIn(rows.getBytes(1)));
                }
            }
        }
        assertEquals(List.of(OWNER), owners.stream().filter(Objects::nonNull).toList());
        assertEquals(new Committed(THEN), runOwned(TOKEN + 1, NOW));
    }

    @Test
    @EnabledIfSystemProperty(named = ReleasedTables.RECORD, matches = ".+")
    void record() throws IOException, SQLException {
        for (Mode mode : Mode.values()) {
            assertEquals(new Committed(THEN), run(TOKEN, mode.name(), "book", mode, THEN));
        }
        assertEquals(new Committed(THEN), runOwned(TOKEN, THEN));
        try (Connection connection = database.getConnection()) {
            ReleasedTables.record(connection, "effects");
        }
    }

    private SqlSteps.Result run(long token, String key, String method, Mode mode, Bytes outcome) {
        SqlOperation operation =
                new SqlOperation(SqlOperation.digest(method), SqlOperation.digest("input"), 3, 0, mode, null);
        return run(token, key, operation, outcome);
    }

    private SqlSteps.Result runOwned(long token, Bytes outcome) {
        SqlOperation operation =
                new SqlOperation(SqlOperation.digest("book"), SqlOperation.digest("input"), 3, 0, Mode.CHECKED, OWNER);
        return run(token, "owned", operation, outcome);
    }

    private SqlSteps.Result run(long token, String key, SqlOperation operation, Bytes outcome) {
        return steps.run(
                new SqlSteps.Step("shard", token, key, JdbcStepsTest.LONG, operation, false, null),
                connection -> outcome);
    }
}
