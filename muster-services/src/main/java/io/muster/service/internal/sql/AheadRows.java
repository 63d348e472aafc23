package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the list of owners (executions and entities) whose SQL has committed but was lost from the log in a
 * recovery. Each owner has a row in {@code muster_effect}, under a shard name whose rows no Muster version cleans up.
 * The list therefore needs no table of its own.
 */
final class AheadRows {
    private static final String SELECT = "select step, result, created from muster_effect where ";

    private final Connection connection;
    private final String shard;

    AheadRows(Connection connection, String cluster) {
        this.connection = connection;
        this.shard = cluster + "/ahead";
    }

    /** Returns the key of an entry's row. */
    String key(String id) {
        return shard + "/" + id;
    }

    /** Adds an owner to the list, or updates its existing entry. Repeating the call changes nothing. */
    void add(StepOwner owner, long created) throws SQLException {
        String key = key(owner.id());
        String insert = "insert into muster_effect (step, shard, result, created) values (?, ?, ?, ?)";
        if (!Dialect.of(connection).insertIfAbsent(connection, insert, key, shard, owner.encoded(), created)) {
            Statements.execute(
                    connection,
                    "update muster_effect set created = greatest(created, ?),"
                            + " result = case when result = ? then result else ? end where step = ?",
                    created,
                    owner.encoded(),
                    owner.withoutRun().encoded(),
                    key);
        }
    }

    /**
     * Returns why a step of this owner must not run, or null. The step is refused if the list has another run of the
     * same owner. The listed run itself may continue, because it finds its own rows and does not repeat their SQL.
     */
    SqlSteps.@Nullable Parked refusal(StepOwner owner) throws SQLException {
        for (AheadList.Entry entry : query(SELECT + "step = ?", key(owner.id()))) {
            if (!entry.owner().run().equals(owner.run())) {
                return new SqlSteps.Parked(ServiceCodes.SQL_OF_LOST_EXECUTION
                        + " another execution with this key has committed SQL at "
                        + entry.committed() + ", and a recovery of the cluster has lost that. This step has not run."
                        + " To keep only the earlier SQL, terminate this execution. To run the step, call 'muster"
                        + " sql-ahead dismiss " + entry.id() + "' or delete the row '" + key(entry.id())
                        + "' of muster_effect, and resume");
            }
        }
        return null;
    }

    List<AheadList.Entry> page(String after, int limit) throws SQLException {
        return query(SELECT + "shard = ? and step > ? order by step limit ?", shard, key(after), limit);
    }

    int delete(String id) throws SQLException {
        return Statements.execute(connection, "delete from muster_effect where step = ?", key(id));
    }

    int deleteAll() throws SQLException {
        return Statements.execute(connection, "delete from muster_effect where shard = ?", shard);
    }

    private List<AheadList.Entry> query(String sql, Object... values) throws SQLException {
        try (PreparedStatement select = Statements.prepare(connection, sql, values);
                ResultSet rows = select.executeQuery()) {
            List<AheadList.Entry> entries = new ArrayList<>();
            while (rows.next()) {
                String key = rows.getString(1);
                StepOwner owner = StepOwner.decode(Objects.requireNonNullElse(rows.getBytes(2), new byte[0]), 0);
                entries.add(new AheadList.Entry(
                        key.substring(key.lastIndexOf('/') + 1),
                        Objects.requireNonNullElse(owner, new StepOwner(StepOwner.UNNAMED, "", key, "")),
                        Instant.ofEpochMilli(rows.getLong(3))));
            }
            return entries;
        }
    }
}
