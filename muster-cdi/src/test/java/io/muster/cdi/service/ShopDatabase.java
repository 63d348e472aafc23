package io.muster.cdi.service;

import io.helidon.integrations.cdi.jpa.PersistenceUnitInfoBean.DataSourceProvider;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** A table of lines in H2, which the beans reach as a persistence unit of Helidon would. */
@ApplicationScoped
class ShopDatabase {
    @Inject
    DataSourceProvider units;

    @Produces
    @Named("shop")
    static DataSource pool() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
        return source;
    }

    @Produces
    @Named("archive")
    static DataSource archive() {
        return pool();
    }

    static void reset() throws SQLException {
        try (Connection connection = pool().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("drop all objects; create table line (name varchar); create schema tenant;"
                    + " create table tenant.line (name varchar)");
        }
    }

    static List<String> lines(String table) throws SQLException {
        try (Connection connection = pool().getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select name from " + table + " order by name")) {
            List<String> names = new ArrayList<>();
            while (rows.next()) {
                names.add(rows.getString(1));
            }
            return names;
        }
    }

    static void insert(Connection connection, String name) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("insert into line values (?)")) {
            insert.setString(1, name);
            insert.executeUpdate();
        }
    }

    void insert(String name) throws SQLException {
        insertInto("shop", name);
    }

    void insertInto(String source, String name) throws SQLException {
        try (Connection connection = units.getDataSource(true, false, source).getConnection()) {
            insert(connection, name);
        }
    }
}
