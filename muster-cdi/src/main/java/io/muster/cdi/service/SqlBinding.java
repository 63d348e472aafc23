package io.muster.cdi.service;

import io.muster.ConfigKeys;
import io.muster.DeploymentRejectedException;
import io.muster.service.Services;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.literal.NamedLiteral;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Checks the methods with {@code sql = true}, and gives the services their {@link DataSource}. */
final class SqlBinding implements ServiceBinding {
    private static final String KEY = "muster.sql.data-source";

    /** Reports what keeps a method from running with {@code sql = true}, under the problem code of its service. */
    static void check(Class<?> bean, Method method, int code, Inspection inspection) {
        String where = bean.getSimpleName() + "." + method.getName();
        if (inspection.config().text(ConfigKeys.named(KEY)).isEmpty()) {
            inspection
                    .problems()
                    .error(
                            code,
                            where,
                            "has sql = true but no database. Set " + KEY + " to the name of a DataSource bean");
        }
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
    public void prepare(Services services, BeanAccess beans) {
        services.node()
                .config()
                .text(ConfigKeys.named(KEY))
                .ifPresent(name -> services.useDataSource(find(name, beans)));
    }

    /** Some containers give a data source the qualifier {@code @Named}, but no bean name. */
    private static DataSource find(String name, BeanAccess beans) {
        Instance<DataSource> named = beans.container().createInstance().select(DataSource.class, NamedLiteral.of(name));
        if (!named.isResolvable()) {
            throw new DeploymentRejectedException(List.of("MUSTER-1502 " + KEY + ": there is "
                    + (named.isAmbiguous() ? "more than one" : "no") + " DataSource bean with @Named(\"" + name
                    + "\"). Declare exactly one, or set another name"));
        }
        return named.get();
    }
}
