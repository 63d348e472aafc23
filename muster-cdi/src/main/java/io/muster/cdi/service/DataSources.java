package io.muster.cdi.service;

import io.muster.DeploymentRejectedException;
import io.muster.Host;
import io.muster.cdi.extension.jpa.PersistenceUnits;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.TestRunners;
import io.muster.codes.ConfigCodes;
import io.muster.service.internal.Waits;
import io.muster.service.internal.sql.Database;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;

/** Finds the application's {@link DataSource}, and refuses a database that Muster does not support. */
final class DataSources {
    static final String KEY = CdiKeys.SQL_DATA_SOURCE.name();

    private static final String DEFAULT_NAME = "java:comp/DefaultDataSource";

    private final BeanContainer container;
    private final Host host;
    private boolean answered;

    DataSources(BeanContainer container, Host host) {
        this.container = container;
        this.host = host;
    }

    /** Returns the data source with a bean name or a JNDI name. */
    DataSource named(String name) {
        // Some containers give a data source the qualifier @Named, but no bean name.
        Instance<DataSource> named = container.createInstance().select(DataSource.class, NamedLiteral.of(name));
        Optional<DataSource> found = named.isResolvable()
                ? Optional.of(named.get())
                : named.isAmbiguous() ? Optional.empty() : ContainerLookup.jndi(DataSource.class, name);
        DataSource source = found.orElseThrow(() -> new DeploymentRejectedException(List.of(ConfigCodes.BAD_VALUE + " "
                + KEY
                + ": there is " + (named.isAmbiguous() ? "more than one" : "no") + " DataSource bean with @Named(\""
                + name + "\")" + (named.isAmbiguous() ? "" : ", and none in JNDI under that name")
                + ". Declare exactly one, or set another name")));
        dialect(source);
        return PersistenceUnits.shared(container, name).orElse(source);
    }

    /** Returns the runtime's default data source, or refuses the start with one problem for each of its users. */
    DataSource byDefault(List<String> users) {
        Instance<DataSource> bean = container.createInstance().select(DataSource.class);
        if (bean.isResolvable()) {
            DataSource source = bean.get();
            dialect(source);
            return PersistenceUnits.shared(container, null).orElse(source);
        }
        if (bean.isAmbiguous()) {
            throw absent(users, "several DataSource beans have the default qualifier");
        }
        DataSource source = ContainerLookup.jndi(DataSource.class, DEFAULT_NAME)
                .orElseThrow(() -> absent(users, "the runtime has no default data source"));
        if (dialect(source).equals("h2")) {
            // Refuse it: each node would have its own database, which the application did not choose.
            throw absent(users, DEFAULT_NAME + " is the server's sample database, H2");
        }
        return source;
    }

    /** Returns the data source, if any, without checking it. For tests where doubles may replace all its users. */
    Optional<DataSource> ifPresent(Optional<String> name) {
        try {
            Annotation qualifier = name.isPresent() ? NamedLiteral.of(name.get()) : Default.Literal.INSTANCE;
            Instance<DataSource> bean = container.createInstance().select(DataSource.class, qualifier);
            return bean.isResolvable()
                    ? Optional.of(bean.get())
                    : ContainerLookup.jndi(DataSource.class, name.orElse(DEFAULT_NAME));
        } catch (RuntimeException e) {
            System.getLogger("io.muster.cdi")
                    .log(Level.WARNING, "the data source cannot be created, so only test doubles of SQL steps run", e);
            return Optional.empty();
        }
    }

    /**
     * Returns whether the data source is known not to join JTA transactions. If the database does not answer, its first
     * user finds that out.
     */
    boolean isOutsideJta(Database database) {
        if (!answered) {
            return false;
        }
        CompletableFuture<Boolean> outside = new CompletableFuture<>();
        host.start("muster-sql-probe", () -> {
            try {
                outside.complete(!database.joinsTransactions());
            } catch (SQLException | RuntimeException e) {
                outside.complete(false);
            }
        });
        return Waits.doneUninterruptibly(host, outside, DatabaseProbe.TIMEOUT) && outside.join();
    }

    private static DeploymentRejectedException absent(List<String> users, String reason) {
        return new DeploymentRejectedException(users.stream()
                .map(user -> user + " but no database: " + reason + ". Set " + KEY
                        + " to the bean name or JNDI name of a DataSource")
                .toList());
    }

    /** Returns the name of the dialect, or an empty string if the database does not answer, which is not an error. */
    private String dialect(DataSource source) {
        if (TestRunners.simulated()) {
            // Skip the probe: the simulator runs no task while this thread waits. An unsupported database is then
            // reported by the SQL steps.
            return "";
        }
        CompletableFuture<String> name = new CompletableFuture<>();
        host.start("muster-sql-probe", () -> DatabaseProbe.readDialect(source, name));
        try {
            String found = name.get(DatabaseProbe.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            answered = !found.isEmpty();
            return found;
        } catch (ExecutionException e) {
            throw new DeploymentRejectedException(List.of(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage())));
        } catch (TimeoutException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
