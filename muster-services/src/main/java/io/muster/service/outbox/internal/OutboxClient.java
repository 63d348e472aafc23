package io.muster.service.outbox.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Transactions;
import io.muster.service.outbox.ConnectionOutbox;
import io.muster.service.outbox.Outbox;
import io.muster.service.outbox.OutboxDeadLetter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Implements {@link Outbox}: it writes rows in the callers' transactions, and tells the relay about them. */
public final class OutboxClient extends EncodingWriter implements Outbox {
    private static final String USE_JTA =
            "give Muster a data source that takes part in JTA, or use Outbox.on(connection)";

    private static final int ROWS_MAX = 100_000;
    private static final int PAGE_MAX = 1000;

    private final Clients clients;
    private final Database database;
    private final Connections connections;
    private final OutboxTable table;
    private final Workers workers;
    private final OutboxStarts starts;

    /** The batch of each open JTA transaction that has written a row. */
    private final Map<Object, Batch> open = new ConcurrentHashMap<>();

    /** The rows of one transaction. */
    private final class Batch {
        /** The id of the batch, which is empty until the first insert. */
        volatile String id = "";

        private final AtomicInteger size = new AtomicInteger();

        void insert(Connection connection, RowAction effect, String remedy) throws SQLException {
            int position = size.getAndIncrement();
            if (position >= ROWS_MAX) {
                throw new ServiceException(
                        ServiceCodes.TOO_MANY_ROWS,
                        ServiceException.Reason.INVALID,
                        "a transaction can write at most " + ROWS_MAX + " rows to the outbox: commit in parts");
            }
            if (id.isEmpty()) {
                name(table.newBatch(connection));
            }
            if (!table.insert(connection, new RowId(id, position), effect)) {
                throw noTransaction("the connection is in auto-commit mode", remedy);
            }
            starts.written(effect);
        }

        private synchronized void name(String first) {
            id = id.isEmpty() ? first : id;
        }
    }

    OutboxClient(
            Clients clients,
            Database database,
            Connections connections,
            OutboxTable table,
            Workers workers,
            OutboxStarts starts) {
        super(clients);
        this.clients = clients;
        this.database = database;
        this.connections = connections;
        this.table = table;
        this.workers = workers;
        this.starts = starts;
    }

    private static ServiceException noTransaction(String fact, String remedy) {
        return new ServiceException(
                ServiceCodes.NO_TRANSACTION,
                ServiceException.Reason.MISUSE,
                "the outbox needs a transaction, and " + fact + ": " + remedy);
    }

    @Override
    void write(RowAction effect) {
        Transactions transactions = database.transactions();
        if (!transactions.active()) {
            throw noTransaction(
                    "this thread has no active one",
                    "call it in a @Transactional method, or use Outbox.on(connection)");
        }
        Batch batch = batchOf(transactions);
        DataSource source = connections.source();
        try {
            if (!database.joinsTransactions()) {
                throw noTransaction("the connections of its data source do not join this one", USE_JTA);
            }
            try (Connection connection = source.getConnection()) {
                batch.insert(connection, effect, USE_JTA);
            }
        } catch (SQLException e) {
            throw Connections.failed(e);
        }
    }

    private Batch batchOf(Transactions transactions) {
        // The thread cannot identify a transaction, because it may suspend it or pass it to another thread.
        Object key = Objects.requireNonNull(transactions.key());
        Batch known = open.get(key);
        if (known != null) {
            return known;
        }
        Batch batch = new Batch();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        transactions.afterCompletion(ended::complete);
        Batch used = Objects.requireNonNullElse(open.putIfAbsent(key, batch), batch);
        // This runs at once if a timeout has ended the transaction on another thread before its batch was added.
        var _ = ended.thenAccept(committed -> {
            if (open.remove(key, batch) && committed) {
                workers.submit(batch.id);
            }
        });
        return used;
    }

    @Override
    public ConnectionOutbox on(Connection connection) {
        return new OnConnection(Objects.requireNonNull(connection, "connection"));
    }

    private final class OnConnection extends EncodingWriter implements ConnectionOutbox {
        private final Connection connection;
        private @Nullable Batch batch;

        OnConnection(Connection connection) {
            super(clients);
            this.connection = connection;
        }

        @Override
        void write(RowAction effect) {
            Batch current = batch == null ? new Batch() : batch;
            batch = current;
            try {
                current.insert(connection, effect, "call setAutoCommit(false) first");
            } catch (SQLException e) {
                throw Connections.failed(e);
            }
            workers.watch(current.id);
        }

        @Override
        public void commit() throws SQLException {
            Batch written = batch;
            batch = null;
            connection.commit();
            if (written != null) {
                workers.unwatch(written.id);
                workers.submit(written.id);
            }
        }
    }

    @Override
    public List<OutboxDeadLetter> deadLetters(String after, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("a page of " + limit + " dead letters: use 1 to " + PAGE_MAX);
        }
        RowId last = after.isEmpty()
                ? new RowId("", 0)
                : RowId.parse(after)
                        .orElseThrow(() -> new IllegalArgumentException("'" + Names.shown(after, 60)
                                + "' is not the id of a dead letter: use the last one of a page"));
        return table.deadLetters(last, limit);
    }

    @Override
    public boolean retry(String id) {
        return repair(id, table::revive);
    }

    @Override
    public boolean drop(String id) {
        return repair(id, table::deleteDead);
    }

    private boolean repair(String id, Predicate<RowId> change) {
        RequestKey.refuse("a change to a dead letter of the outbox");
        Optional<RowId> changed = RowId.parse(id).filter(change);
        changed.ifPresent(row -> workers.submit(row.batch()));
        return changed.isPresent();
    }
}
