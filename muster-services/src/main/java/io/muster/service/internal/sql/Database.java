package io.muster.service.internal.sql;

import io.muster.MusterConfig;
import io.muster.service.internal.Driver;
import io.muster.service.internal.config.ServiceKeys;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The application's database and transactions, which SQL steps and the outbox share. This class is thread-safe. */
public final class Database {
    /** The name of the property that determines whether Muster creates its tables. */
    static final String CREATE_TABLES = ServiceKeys.SQL_CREATE_TABLES.name();

    /** The cause and the remedy in the messages about a data source that does not join transactions. */
    public static final String OUTSIDE_JTA = "the connections of Muster's data source do not share a JTA"
            + " transaction. Set muster.sql.data-source to the JTA data source of the persistence unit";

    private final boolean createsTables;
    private volatile @Nullable DataSource source;
    private volatile Transactions transactions = Transactions.NONE;
    private volatile boolean assumed;
    private volatile @Nullable Probed probed;

    private record Probed(DataSource source, boolean joins) {}

    /** Creates a database that has no data source yet, and that creates missing tables. */
    public Database() {
        this.createsTables = true;
    }

    /** Creates a database that has no data source yet. */
    public Database(MusterConfig config) {
        this.createsTables = config.get(ServiceKeys.SQL_CREATE_TABLES);
    }

    /**
     * Creates a table from {@code io/muster/sql/DIALECT/TABLE.sql} if it is missing. The creation commits, so the
     * connection must not be in a transaction of the application.
     *
     * @throws SQLException if the table is missing and its creation is turned off, or the database is not supported
     */
    public void requireTable(Connection connection, String table) throws SQLException {
        Schema.require(connection, table, createsTables);
    }

    /**
     * Returns whether each statement of a connection commits by itself. Open Liberty reports auto-commit inside of a
     * JTA transaction, but refuses to set it once a statement has enlisted the connection.
     */
    public static boolean autoCommits(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            return false;
        }
        Statements.execute(connection, "select 1");
        try {
            connection.setAutoCommit(true);
            return true;
        } catch (SQLException enlisted) {
            return false;
        }
    }

    /**
     * Returns whether the connections of the data source join JTA transactions. The first call asks the database.
     *
     * @throws SQLException if the database does not answer
     */
    @SuppressWarnings("ReferenceEquality") // a data source has no other identity
    public boolean joinsTransactions() throws SQLException {
        DataSource current = source;
        if (current == null || !hasTransactions()) {
            return false;
        }
        Probed known = probed;
        if (known == null || known.source != current) {
            known = new Probed(current, TransactionProbe.joins(current, this));
            probed = known;
        }
        return known.joins;
    }

    /** Records that the application has a database, also if Muster does not use it. */
    public void assumeExists() {
        assumed = true;
    }

    boolean exists() {
        return assumed || source != null;
    }

    /** Returns whether Muster may create tables and indexes. */
    public boolean createsTables() {
        return createsTables;
    }

    /** Sets the data source. */
    public void use(DataSource next) {
        source = next;
    }

    /** Sets the container's transactions. */
    public void use(Transactions next) {
        transactions = next;
        probed = null;
    }

    /** Returns the data source, or null. */
    public @Nullable DataSource source() {
        return source;
    }

    /** Returns whether the program has JTA. */
    public boolean hasTransactions() {
        return !transactions.equals(Transactions.NONE);
    }

    /**
     * Returns whether the calling thread is known to have a transaction. A transaction manager that cannot answer, as
     * when its JNDI is disabled, must not fail work that needs no transaction.
     */
    public boolean inTransaction() {
        try {
            return transactions.active();
        } catch (RuntimeException | LinkageError e) {
            Driver.LOG.log(Level.DEBUG, "the transaction manager has not answered", e);
            return false;
        }
    }

    /** Returns the container's transactions. */
    public Transactions transactions() {
        return transactions;
    }
}
