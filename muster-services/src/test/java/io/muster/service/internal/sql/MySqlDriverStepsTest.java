package io.muster.service.internal.sql;

import com.mysql.cj.jdbc.MysqlDataSource;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

/** SQL steps on MariaDB through MySQL's driver, which has its own product name and its own error states. */
@Tag("deep")
@Tag("external")
class MySqlDriverStepsTest extends MariaDbStepsTest {
    @Override
    DataSource connect() {
        MysqlDataSource source = new MysqlDataSource();
        source.setURL(server.jdbcUrl().replace("jdbc:mariadb", "jdbc:mysql"));
        return source;
    }
}
