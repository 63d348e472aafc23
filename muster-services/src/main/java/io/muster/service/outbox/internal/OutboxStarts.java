package io.muster.service.outbox.internal;

import io.muster.service.internal.PendingStarts;
import io.muster.service.internal.sql.Database;
import io.muster.service.workflow.StartOptions;
import java.util.LinkedHashSet;
import java.util.Optional;

/** Implements {@link PendingStarts} on the table of the outbox. */
final class OutboxStarts implements PendingStarts {
    private static final int REPLACING_MAX = 10_000;

    private final Database database;
    private final OutboxTable table;
    private final LinkedHashSet<String> replacing = new LinkedHashSet<>();

    OutboxStarts(Database database, OutboxTable table) {
        this.database = database;
        this.table = table;
    }

    /** Remembers the target of a start that this node writes, if its {@code ifClosed} option is not the default. */
    void written(RowAction effect) {
        if (effect instanceof RowAction.Start it
                && it.start().options().ifClosed() != StartOptions.DEFAULT.ifClosed()) {
            synchronized (this) {
                replacing.addLast(it.target());
                if (replacing.size() > REPLACING_MAX) {
                    replacing.removeFirst();
                }
            }
        }
    }

    @Override
    public Optional<String> find(String type, String key) {
        return database.source() == null
                ? Optional.empty()
                : table.firstStart(type + "/" + key, "").map(RowId::toString);
    }

    @Override
    public synchronized boolean mayReplace(String type, String key) {
        return replacing.contains(type + "/" + key);
    }
}
