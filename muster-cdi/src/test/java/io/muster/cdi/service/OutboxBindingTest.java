package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.cdi.Container;
import io.muster.service.outbox.Outbox;
import io.muster.service.topic.DurableTopic;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OutboxBindingTest {
    @ApplicationScoped
    static class Orders {
        @Inject
        Outbox outbox;
    }

    /** A database that is down, and a topic that the container wraps in a proxy. */
    @ApplicationScoped
    static class Resources {
        @Inject
        @Named("placed")
        DurableTopic<String> placed;

        @Produces
        DataSource database() {
            return (DataSource) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                        throw new SQLException("the database is down");
                    });
        }

        void publish(Outbox outbox) {
            outbox.publish(placed, "a");
        }
    }

    @Test
    void theInjectedOutboxTakesAnInjectedTopicAndAsksForATransaction() {
        try (Container container = Container.of(Orders.class, Resources.class)) {
            ServiceException failure = assertThrows(
                    ServiceException.class, () -> container.get(Resources.class).publish(container.get(Outbox.class)));

            assertEquals("MUSTER-0920", failure.code());
        }
    }

    @Test
    void anInjectedOutboxNeedsADatabase() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Orders.class))
                .getMessage();

        assertTrue(message.contains("MUSTER-1680 Orders.outbox: injects the outbox but no database"), message);
    }
}
