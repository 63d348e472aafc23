package io.muster.cdi.service;

import io.muster.DeploymentRejectedException;
import io.muster.cdi.Activity;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.codes.ServiceCodes;
import io.muster.service.Services;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Transactions;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Checks the methods with {@code sql = true}, and gives the services their {@link DataSource}. */
final class SqlBinding implements ServiceBinding {
    private final List<Class<?>> classes = new ArrayList<>();
    private List<DatabaseUser> users = List.of();

    /** Reports what keeps a method from running with {@code sql = true}, under the problem code of its service. */
    static void check(Class<?> bean, Method method, String code, Inspection inspection) {
        String where = bean.getSimpleName() + "." + method.getName();
        boolean transactional = Transactions.declaredOn(bean, method);
        boolean replaceable = method.isAnnotationPresent(Activity.class) && TestDoubles.enabled(inspection.config());
        inspection.requireDatabase(new DatabaseUser(
                code + " " + where + ": has sql = true",
                transactional,
                replaceable ? bean : null,
                transactional ? where + ": has sql = true and @Transactional" : null));
        if (transactional) {
            JtaTransactions.apart(bean, method)
                    .ifPresent(type -> inspection
                            .problems()
                            .error(
                                    code,
                                    where,
                                    "has sql = true and @Transactional(" + type + "), so its SQL would not commit with"
                                            + " its outcome. Use the default, REQUIRED"));
        }
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        classes.add(bean);
    }

    @Override
    public void finish(Inspection inspection) {
        users = inspection.databaseUsers();
    }

    @Override
    public void prepare(Services services, BeanAccess beans) {
        Database database = services.unwrap(Database.class);
        database.use(transactions(beans));
        List<DatabaseUser> real = users.stream()
                .filter(user -> user.activities() == null || !TestDoubles.mayReplace(user.activities(), beans))
                .toList();
        if (!database.hasTransactions()) {
            refuseTransactional(real);
        }
        DataSources sources = new DataSources(beans.container(), services.node().host());
        Optional<String> name = services.node().config().get(CdiKeys.SQL_DATA_SOURCE);
        if (real.isEmpty() && !users.isEmpty()) {
            sources.ifPresent(name).ifPresent(services::useDataSource);
        } else if (name.isPresent()) {
            services.useDataSource(sources.named(name.get()));
        } else if (!real.isEmpty()) {
            services.useDataSource(
                    sources.byDefault(real.stream().map(DatabaseUser::need).toList()));
        }
        if (database.hasTransactions()) {
            if (DatabaseUse.exists(classes, beans.container())) {
                database.assumeExists();
            }
            if (sources.isOutsideJta(database)) {
                refuseOutsideJta(real);
            }
        }
    }

    private static void refuseOutsideJta(List<DatabaseUser> users) {
        List<String> problems = users.stream()
                .flatMap(user -> Stream.ofNullable(user.joining()))
                .map(user -> ServiceCodes.DATA_SOURCE_WITHOUT_JTA + " " + user + ", but " + Database.OUTSIDE_JTA
                        + ". Without one, use only step.connection() and outbox.on(connection), and no @Transactional")
                .toList();
        if (!problems.isEmpty()) {
            throw new DeploymentRejectedException(problems);
        }
    }

    private static void refuseTransactional(List<DatabaseUser> users) {
        List<String> problems = users.stream()
                .filter(DatabaseUser::transactional)
                .map(user -> user.need() + " and @Transactional, but the runtime has no transaction manager."
                        + " Add its JTA support, or remove the annotation and use connection()")
                .toList();
        if (!problems.isEmpty()) {
            throw new DeploymentRejectedException(problems);
        }
    }

    private static Transactions transactions(BeanAccess beans) {
        try {
            Class.forName("jakarta.transaction.UserTransaction", false, SqlBinding.class.getClassLoader());
            return JtaTransactions.find(beans.container());
        } catch (ClassNotFoundException e) {
            return Transactions.NONE;
        } catch (RuntimeException | LinkageError e) {
            // An application that needs no transactions must still start.
            System.getLogger("io.muster.cdi").log(Level.WARNING, "the runtime's transactions are not available", e);
            return Transactions.NONE;
        }
    }
}
