package io.muster.runtimes.helidon;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.helidon.integrations.cdi.jpa.PersistenceUnitInfoBean.DataSourceProvider;
import io.muster.runtimes.orders.Payment;
import io.muster.runtimes.orders.PlacedOrder;
import io.muster.runtimes.orders.Purchase;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.PersistenceUnitTransactionType;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import javax.sql.DataSource;

/**
 * Stands in for Helidon's modules for JPA and HikariCP. As there, the named data source is the plain pool, and each
 * thread that creates a bean gives it a persistence context of its own.
 */
@Dependent
public class PersistenceContexts {
    @Produces
    @Singleton
    @Named("orders")
    static DataSource pool() {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(System.getProperty("orders.url"));
        config.setMaximumPoolSize(20);
        return new HikariDataSource(config);
    }

    @Produces
    @Singleton
    static EntityManagerFactory factory(DataSourceProvider provider) {
        return new PersistenceConfiguration("orders")
                .transactionType(PersistenceUnitTransactionType.JTA)
                .managedClass(Payment.class)
                .managedClass(PlacedOrder.class)
                .managedClass(Purchase.class)
                .property("jakarta.persistence.jtaDataSource", provider.getDataSource(true, false, "orders"))
                .property("hibernate.transaction.jta.platform", "JBossTS")
                .createEntityManagerFactory();
    }

    @Produces
    static EntityManager context(EntityManagerFactory factory, TransactionSynchronizationRegistry transaction) {
        String key = "the context of thread " + Thread.currentThread().threadId();
        return (EntityManager) Proxy.newProxyInstance(
                PersistenceContexts.class.getClassLoader(),
                new Class<?>[] {EntityManager.class},
                (_, method, arguments) -> {
                    if (transaction.getResource(key) == null) {
                        transaction.putResource(key, open(factory, transaction));
                    }
                    try {
                        return method.invoke(transaction.getResource(key), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static EntityManager open(EntityManagerFactory factory, TransactionSynchronizationRegistry transaction) {
        EntityManager manager = factory.createEntityManager();
        transaction.registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {}

            @Override
            public void afterCompletion(int status) {
                manager.close();
            }
        });
        return manager;
    }
}
