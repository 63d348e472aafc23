package io.muster.example;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import java.util.Properties;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.postgresql.Driver;

/** Produces the pool for the PostgreSQL database that {@code example.jdbc.url} names. */
@Dependent
public class PaymentDatabase {
    static final String URL_KEY = "example.jdbc.url";
    static final String NAME = "payments";

    /** Runs on each new connection, so the database may start after the nodes. They would race without the lock. */
    private static final String SCHEMA = "do $$ begin if to_regclass('purchase') is null then"
            + " perform pg_advisory_xact_lock(hashtext('payment'));"
            + " create table if not exists payment (order_id text not null, kind text not null, cents bigint not null);"
            + " create index if not exists payment_order on payment (order_id);"
            + " create table if not exists checkout (id text primary key, cents bigint not null);"
            + " create table if not exists purchase (id text unique, seat int unique, primary key (id, seat));"
            + " end if; end $$";

    /** Called by the container. */
    public PaymentDatabase() {}

    @Produces
    @Singleton
    @Named(NAME)
    static HikariDataSource open(Config config) {
        HikariConfig pool = new HikariConfig();
        pool.setJdbcUrl(loopback(config.getValue(URL_KEY, String.class).strip()));
        pool.setConnectionInitSql(SCHEMA);
        pool.setMaximumPoolSize(16);
        pool.setMinimumIdle(1);
        pool.setConnectionTimeout(2000);
        pool.setValidationTimeout(1000);
        pool.setInitializationFailTimeout(-1);
        return new HikariDataSource(pool);
    }

    static void close(@Disposes @Named(NAME) HikariDataSource pool) {
        pool.close();
    }

    static String loopback(String url) {
        Properties parsed = Driver.parseURL(url, null);
        if (parsed == null
                || !Stream.of(parsed.getProperty("PGHOST", "").split(",", -1)).allMatch(Sink::isLoopback)) {
            // Without the URL, which may hold a password.
            throw new IllegalArgumentException(URL_KEY + " must name PostgreSQL on a loopback address, such as"
                    + " jdbc:postgresql://127.0.0.1:5432/shop?user=shop");
        }
        return url;
    }
}
