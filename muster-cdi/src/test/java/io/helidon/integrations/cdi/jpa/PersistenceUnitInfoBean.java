package io.helidon.integrations.cdi.jpa;

import javax.sql.DataSource;

/** Stands in for the class of Helidon's JPA module that has this name. */
public final class PersistenceUnitInfoBean {
    private PersistenceUnitInfoBean() {}

    /** Gives a persistence unit its data source. */
    public interface DataSourceProvider {
        DataSource getDataSource(boolean jta, boolean useDefaultJta, String dataSourceName);
    }
}
