package io.muster.bench.shop;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The stock in PostgreSQL. Each call is one statement, also with a key. */
@ApplicationScoped
public class SqlStock {
    private static final String ADD = "update stock set level = level + ? where sku = ? returning level";
    private static final String ADD_ONCE = """
            with old as (select result from requests where key = ?),
            added as (update stock set level = level + ? where sku = ? and not exists (select from old)
                returning level),
            kept as (insert into requests select ?, level from added)
            select level from added union all select result from old""";

    private final HikariDataSource pool = new HikariDataSource();

    @PostConstruct
    void connect() {
        int port = Integer.getInteger("shop.postgres", 0);
        pool.setJdbcUrl("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres");
        pool.setMaximumPoolSize(10);
    }

    int receive(String sku, int count, @Nullable String key) throws SQLException {
        return key == null ? query(ADD, count, sku) : query(ADD_ONCE, key, count, sku, key);
    }

    int level(String sku) throws SQLException {
        return query("select level from stock where sku = ?", sku);
    }

    private int query(String sql, Object... values) throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new SQLException("no row for " + sql);
                }
                return row.getInt(1);
            }
        }
    }
}
