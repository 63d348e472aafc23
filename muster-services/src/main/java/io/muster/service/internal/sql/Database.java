package io.muster.service.internal.sql;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The application's database and transactions, which SQL steps and the outbox share. This class is thread-safe. */
public final class Database {
    private volatile @Nullable DataSource source;
    private volatile Transactions transactions = Transactions.NONE;

    /** Creates a database that has no data source yet. */
    public Database() {}

    /** Sets the data source. */
    public void use(DataSource next) {
        source = next;
    }

    /** Sets the container's transactions. */
    public void use(Transactions next) {
        transactions = next;
    }

    /** Returns the data source, or null. */
    public @Nullable DataSource source() {
        return source;
    }

    /** Returns the container's transactions. */
    public Transactions transactions() {
        return transactions;
    }
}
