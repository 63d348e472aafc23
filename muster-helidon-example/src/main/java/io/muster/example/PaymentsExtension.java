package io.muster.example;

import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.configurator.AnnotatedMethodConfigurator;
import java.util.Set;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Lets the example run with or without a database. An application that always has one needs no such class: it sets
 * {@code muster.sql.data-source} in its configuration.
 */
public class PaymentsExtension implements Extension {
    private static final Set<Class<?>> WITH_DATABASE = Set.of(Checkouts.class, Seats.class, SeatResource.class);

    private boolean database;

    /** Called by the container. */
    public PaymentsExtension() {}

    void configure(@Observes BeforeBeanDiscovery event) {
        database = ConfigProvider.getConfig()
                .getOptionalValue(PaymentDatabase.URL_KEY, String.class)
                .filter(url -> !url.isBlank())
                .isPresent();
        if (database) {
            System.setProperty("muster.sql.data-source", PaymentDatabase.NAME);
        }
    }

    void select(@Observes ProcessAnnotatedType<? extends Payments> event) {
        if (event.getAnnotatedType().getJavaClass() == (database ? PlainPayments.class : SqlPayments.class)) {
            event.veto();
        }
    }

    void offerWithDatabase(@Observes @Priority(0) ProcessAnnotatedType<?> event) {
        if (!database && WITH_DATABASE.contains(event.getAnnotatedType().getJavaClass())) {
            // Muster's extension cannot see a veto, and would still run a group for the replicated bean.
            event.configureAnnotatedType().removeAll().methods().forEach(AnnotatedMethodConfigurator::removeAll);
            event.veto();
        }
    }
}
