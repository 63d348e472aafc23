package io.helidon.integrations.cdi.jpa;

import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.transaction.TransactionManager;
import javax.sql.DataSource;

/** Stands in for Helidon's provider. Only its data sources join transactions, and the beans stay plain pools. */
@Singleton
public class EnlistingProvider implements PersistenceUnitInfoBean.DataSourceProvider {
    private final Instance<DataSource> pools;
    private final TransactionManager manager;

    @Inject
    EnlistingProvider(@Any Instance<DataSource> pools, TransactionManager manager) {
        this.pools = pools;
        this.manager = manager;
    }

    @Override
    public DataSource getDataSource(boolean jta, boolean useDefaultJta, String name) {
        DataSource pool = pools.select(name == null ? Default.Literal.INSTANCE : NamedLiteral.of(name))
                .get();
        return jta ? EnlistingConnection.source(pool, manager) : pool;
    }
}
