package io.muster.cdi.service;

import io.muster.ConfigKeys;
import io.muster.service.Services;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Checks the methods with {@code sql = true}, and gives the services their {@link DataSource}. */
final class SqlBinding implements ServiceBinding {
    private List<String> users = List.of();

    /** Reports what keeps a method from running with {@code sql = true}, under the problem code of its service. */
    static void check(Class<?> bean, Method method, int code, Inspection inspection) {
        String where = bean.getSimpleName() + "." + method.getName();
        inspection.requireDatabase(code, where, "has sql = true");
        if (Stream.of(method.getAnnotations(), bean.getAnnotations())
                .flatMap(Stream::of)
                .anyMatch(annotation ->
                        annotation.annotationType().getName().equals("jakarta.transaction.Transactional"))) {
            inspection
                    .problems()
                    .error(
                            code,
                            where,
                            "has sql = true, which does not join JTA. Remove @Transactional and use connection()");
        }
    }

    @Override
    public void finish(Inspection inspection) {
        users = inspection.databaseUsers();
    }

    @Override
    public void prepare(Services services, BeanAccess beans) {
        if (hasJta()) {
            services.database().use(JtaTransactions.find(beans.container()));
        }
        DataSources sources = new DataSources(beans.container(), services.node().host());
        Optional<String> name = services.node().config().text(ConfigKeys.named(DataSources.KEY));
        if (name.isPresent()) {
            services.useDataSource(sources.named(name.get()));
        } else if (!users.isEmpty()) {
            services.useDataSource(sources.byDefault(users));
        }
    }

    private static boolean hasJta() {
        try {
            Class.forName("jakarta.transaction.UserTransaction", false, SqlBinding.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
