package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** SQL steps on PostgreSQL through an Agroal pool of two connections, with the exception sorter that Quarkus sets. */
@Tag("deep")
@Tag("external")
class AgroalStepsTest extends PostgresStepsTest {
    private AgroalDataSource pool;

    @Override
    DataSource pooled() throws SQLException {
        AgroalDataSourceConfigurationSupplier settings =
                new AgroalDataSourceConfigurationSupplier().metricsEnabled(true);
        settings.connectionPoolConfiguration()
                .maxSize(2)
                .acquisitionTimeout(Duration.ofSeconds(2))
                .exceptionSorter(new PostgreSQLExceptionSorter())
                .connectionFactoryConfiguration()
                .jdbcUrl(server.jdbcUrl());
        pool = AgroalDataSource.from(settings);
        return pool;
    }

    @AfterEach
    void closePool() {
        if (pool != null) {
            long lent = pool.getMetrics().activeCount();
            pool.close();
            assertEquals(0, lent, "connections that were not returned");
        }
    }
}
