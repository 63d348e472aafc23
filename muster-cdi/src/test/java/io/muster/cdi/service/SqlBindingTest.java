package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Container;
import io.muster.service.entity.Entities;
import io.muster.service.entity.Rpc;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.transaction.Transactional;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SqlBindingTest {
    @TempDir
    Path directory;

    interface Ledger {
        @Rpc(persisted = true, sql = true)
        default void book() {}
    }

    @ClusterEntity
    static class LedgerEntity implements Ledger {}

    /** Two databases that are down, and note which one was asked for a connection. */
    @ApplicationScoped
    static class Databases {
        private final CompletableFuture<String> asked = new CompletableFuture<>();

        @Inject
        Entities<Ledger> ledgers;

        @Produces
        @Named("orders")
        DataSource orders() {
            return down("orders");
        }

        @Produces
        @Named("reports")
        DataSource reports() {
            return down("reports");
        }

        private DataSource down(String name) {
            return (DataSource) Proxy.newProxyInstance(
                    Databases.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                        if (method.getDeclaringClass() == Object.class) {
                            return method.invoke(name, arguments);
                        }
                        asked.complete(name);
                        throw new SQLException(name + " is down");
                    });
        }

        CompletableFuture<String> book() {
            ledgers.ref("1").tell(Ledger::book);
            return asked;
        }
    }

    private Container start(String database) {
        return Container.with(
                Map.of(
                        "muster.shards",
                        "1",
                        "muster.sql.data-source",
                        database,
                        "muster.data.dir",
                        directory.toString()),
                LedgerEntity.class,
                Databases.class);
    }

    @ClusterEntity
    @Transactional
    static class JpaEntity implements Ledger {}

    /** A default data source of a product that Muster does not support. */
    @ApplicationScoped
    static class Unsupported {
        @Produces
        DataSource source() {
            DatabaseMetaData product = answering(DatabaseMetaData.class, "Apache Derby");
            return answering(DataSource.class, answering(Connection.class, product));
        }

        private static <T> T answering(Class<T> type, Object answer) {
            return type.cast(Proxy.newProxyInstance(
                    Unsupported.class.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, method, arguments) ->
                            method.getDeclaringClass() == Object.class ? method.invoke(answer, arguments) : answer));
        }
    }

    private Container withoutKey(Class<?>... beans) {
        return Container.with(Map.of("muster.shards", "1", "muster.data.dir", directory.toString()), beans);
    }

    private void assertRefused(String expected, Class<?>... beans) {
        String message =
                assertThrows(RuntimeException.class, () -> withoutKey(beans)).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void theDefaultDataSourceIsCheckedOnlyIfSomethingUsesIt() {
        assertRefused("MUSTER-0874 the data source connects to Apache Derby", LedgerEntity.class, Unsupported.class);
        assertRefused("MUSTER-1649 LedgerEntity.book: has sql = true but no database", LedgerEntity.class);
        assertRefused("several DataSource beans", LedgerEntity.class, Databases.class);
        withoutKey(Unsupported.class).close();
    }

    @Test
    void aNewClusterWithAStepNeedsANameBeforeItStoresAnything() {
        Map<String, String> unnamed = Map.of("muster.preset", "development", "muster.data.dir", directory.toString());
        String message = assertThrows(
                        RuntimeException.class, () -> Container.with(unnamed, LedgerEntity.class, Unsupported.class))
                .getMessage();
        assertTrue(message.contains("MUSTER-1521 muster.cluster.name: a new cluster with a database"), message);
        assertFalse(Files.exists(directory.resolve("node.id")));
    }

    @Test
    void aTransactionalStepNeedsATransactionManager() {
        assertRefused("MUSTER-1649 JpaEntity.book: has sql = true and @Transactional, but", JpaEntity.class);
    }

    @Test
    void anUnknownNameFailsTheStartAndAKnownOneSelectsItsDatabase() throws Exception {
        String message =
                assertThrows(RuntimeException.class, () -> start("order")).getMessage();
        assertTrue(message.contains("there is no DataSource bean with @Named(\"order\")"), message);

        // The failed start has released the data directory.
        try (Container container = start("reports")) {
            assertEquals("reports", container.get(Databases.class).book().get(Timeouts.scale(30), TimeUnit.SECONDS));
        }
    }
}
