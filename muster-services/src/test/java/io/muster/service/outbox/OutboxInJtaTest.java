package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The outbox under transactions that behave like those of JTA. */
@Tag("slow")
class OutboxInJtaTest extends OutboxFixture {
    private final Map<Connection, List<Consumer<Boolean>>> listeners = new HashMap<>();

    @BeforeEach
    void openWithTransactions() throws SQLException {
        open();
        services().unwrap(Database.class).use(new Transactions() {
            @Override
            public boolean active() {
                return enlisted.get() != null;
            }

            @Override
            public Object key() {
                return enlisted.get();
            }

            @Override
            public void afterCompletion(Consumer<Boolean> committed) {
                listeners
                        .computeIfAbsent(enlisted.get(), first -> new ArrayList<>())
                        .add(committed);
            }
        });
    }

    private void end(Connection transaction, boolean commit) throws SQLException {
        if (commit) {
            transaction.commit();
        } else {
            transaction.rollback();
        }
        enlisted.remove();
        listeners.remove(transaction).forEach(listener -> listener.accept(commit));
    }

    @Test
    void aNestedTransactionIsRelayedAtItsOwnCommit() throws SQLException {
        Outbox outbox = services().outbox();
        enlisted.set(connection);
        outbox.publish(topic("t"), "outer 1");
        try (Connection inner = connect()) {
            enlisted.set(inner);
            outbox.publish(topic("t"), "undone");
            end(inner, false);
            enlisted.set(inner);
            outbox.publish(topic("t"), "inner");
            end(inner, true);
        }
        pass(0.2);
        assertEquals(List.of("inner"), published("t"));

        enlisted.set(connection);
        outbox.publish(topic("t"), "outer 2");
        end(connection, true);
        pass(0.2);

        assertEquals(List.of("inner", "outer 1", "outer 2"), published("t"));
    }

    @Test
    void aDataSourceOutsideTheTransactionIsRefused() throws SQLException {
        connection.setAutoCommit(true);
        enlisted.set(connection);

        String message = assertThrows(
                        ServiceException.class, () -> services().outbox().publish(topic("t"), "x"))
                .getMessage();

        enlisted.remove();
        assertTrue(message.contains("a data source that takes part in JTA"), message);
        assertEquals(0, rows());
    }

    @Test
    void aPoolOutsideJtaIsRefusedAlsoWithoutAutoCommit() {
        services().useDataSource(Intercepted.source(this::connect, sql -> {}));
        enlisted.set(connection);
        ServiceException refused =
                assertThrows(ServiceException.class, () -> services().outbox().publish(topic("t"), "lost"));
        enlisted.remove();
        assertEquals("MUSTER-0920", refused.code());
    }
}
