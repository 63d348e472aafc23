package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.helidon.integrations.cdi.jpa.EnlistingConnection;
import io.helidon.integrations.cdi.jpa.EnlistingProvider;
import io.muster.ServiceException;
import io.muster.cdi.Container;
import io.muster.cdi.Job;
import io.muster.service.job.Jobs;
import io.muster.service.outbox.ConnectionOutbox;
import io.muster.service.outbox.Outbox;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Stereotype;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.transaction.Transactional;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start refuses a data source whose SQL would not commit together with a step or with the outbox. */
@Tag("slow")
class DataSourceProbeTest {
    private static volatile boolean down;

    /** A pool outside of JTA, and one whose connections each join with a database transaction of their own. */
    static class Pools {
        @Produces
        @Named("plain")
        DataSource plain() {
            return (DataSource) Proxy.newProxyInstance(
                    Pools.class.getClassLoader(), new Class<?>[] {DataSource.class}, (_, method, arguments) -> {
                        if (down) {
                            throw new SQLException("down", "08001");
                        }
                        return method.invoke(ShopDatabase.pool(), arguments);
                    });
        }

        @Produces
        @Named("unshared")
        DataSource unshared() {
            return EnlistingConnection.source(ShopDatabase.pool(), Narayana.MANAGER);
        }
    }

    @Stereotype
    @Transactional
    @ApplicationScoped
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface Service {}

    @Service
    static class Ledger {
        @Job(sql = true)
        void book(String name) {}
    }

    @ApplicationScoped
    static class Orders {
        @Inject
        Outbox outbox;

        void place(String order) {
            outbox.enqueue(Plain::book, order);
        }
    }

    @ApplicationScoped
    static class Plain {
        @Inject
        Outbox outbox;

        @Inject
        ActivityContext step;

        @Job(sql = true)
        void book(String name) throws SQLException {
            ShopDatabase.insert(step.connection(), name);
        }

        void place(Connection connection) throws SQLException {
            connection.setAutoCommit(false);
            ConnectionOutbox calls = outbox.on(connection);
            calls.enqueue(Plain::book, "plain");
            calls.commit();
        }
    }

    @BeforeEach
    void reset() throws SQLException {
        down = false;
        ShopDatabase.reset();
    }

    private static Container start(String source, Class<?>... beans) {
        return Container.with(
                Map.of("muster.shards", "1", "muster.sql.data-source", source),
                Stream.concat(Stream.of(Narayana.class, Narayana.Required.class, Pools.class), Stream.of(beans))
                        .toArray(Class<?>[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "unshared"})
    void aSetUpThatIsNotAtomicIsRefused(String source) {
        String message = assertThrows(
                        RuntimeException.class, () -> start(source, Ledger.class, Orders.class, Plain.class))
                .getMessage();

        assertTrue(message.contains("MUSTER-0876 Ledger.book: has sql = true and @Transactional"), message);
        assertTrue(message.contains("MUSTER-0876 Orders.outbox"), message);
        assertFalse(message.contains("Plain."), message);
    }

    @Test
    void theDataSourceOfAPersistenceUnitIsAccepted() throws Exception {
        try (Container container = start("plain", EnlistingProvider.class, Ledger.class, Orders.class, Plain.class)) {
            WorkflowHandle<Void> job = container.get(Jobs.class).enqueue(Ledger::book, "any");

            assertEquals(
                    WorkflowState.COMPLETED, job.await(Timeouts.seconds(30)).state());
        }
    }

    @Test
    void connectionsAloneNeedNoJta() throws Exception {
        try (Container container = start("plain", Plain.class);
                Connection connection = ShopDatabase.pool().getConnection()) {
            container.get(Plain.class).place(connection);

            Await.until(
                    "the row",
                    Timeouts.seconds(30),
                    () -> assertDoesNotThrow(() -> ShopDatabase.lines("line")).equals(List.of("plain")));
        }
    }

    @Test
    void aDatabaseThatIsDownDelaysTheProbeUntilTheFirstUse() {
        down = true;
        try (Container container = start("plain", Orders.class, Plain.class)) {
            down = false;

            ServiceException refused = assertThrows(
                    ServiceException.class,
                    () -> Narayana.inNew(() -> {
                        container.get(Orders.class).place("lost");
                        return true;
                    }));

            assertEquals("MUSTER-0920", refused.code());
        }
    }
}
