package io.muster.service.internal.sql;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** SQL steps on PostgreSQL through a HikariCP pool of two connections. */
@Tag("deep")
@Tag("external")
class HikariStepsTest extends PostgresStepsTest {
    private final HikariDataSource pool = new HikariDataSource();

    @Override
    DataSource pooled() {
        pool.setJdbcUrl(server.jdbcUrl());
        pool.setMaximumPoolSize(2);
        pool.setConnectionTimeout(2000);
        return pool;
    }

    @AfterEach
    void closePool() {
        pool.close();
    }
}
