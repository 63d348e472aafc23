package io.muster.cdi.extension.jpa;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Singleton;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the bean from which Helidon's persistence units get their data sources. Helidon opens another database
 * transaction for each connection in a JTA transaction, so its units could not commit together with Muster's rows.
 *
 * <p>The wrapper is a proxy, so that Muster needs no class of Helidon.
 */
public final class PersistenceUnits implements InvocationHandler {
    private static final String PROVIDER = "io.helidon.integrations.cdi.jpa.PersistenceUnitInfoBean$DataSourceProvider";

    private final Object provider;
    private final @Nullable String name;
    private final @Nullable SharedConnections connections;

    private PersistenceUnits(Object provider, @Nullable String name, @Nullable SharedConnections connections) {
        this.provider = provider;
        this.name = name;
        this.connections = connections;
    }

    /** Adds the wrapper if Helidon's JPA is present. {@code name} is that of Muster's data source, or null. */
    public static void add(AfterBeanDiscovery event, BeanContainer container, @Nullable String name) {
        providerType()
                .ifPresent(type -> event.addBean()
                        .beanClass(PersistenceUnits.class)
                        .types(type, Object.class)
                        .scope(Singleton.class)
                        .alternative(true)
                        .priority(Integer.MAX_VALUE)
                        .createWith(_ -> {
                            Bean<?> own = container.resolve(wrapped(container, type));
                            Object provider = container.getReference(own, type, container.createCreationalContext(own));
                            return Proxy.newProxyInstance(
                                    type.getClassLoader(),
                                    new Class<?>[] {type},
                                    new PersistenceUnits(provider, name, SharedConnections.find(container)));
                        }));
    }

    /** Returns the other providers. They are complete only once all extensions have added their beans. */
    private static Set<Bean<?>> wrapped(BeanContainer container, Class<?> type) {
        return container.getBeans(type).stream()
                .filter(bean -> bean.getBeanClass() != PersistenceUnits.class)
                .collect(Collectors.toSet());
    }

    /** Returns Muster's data source as its persistence unit has it, or empty without the wrapper or without JTA. */
    public static Optional<DataSource> shared(BeanContainer container, @Nullable String name) {
        Class<?> type = providerType()
                .filter(each -> !wrapped(container, each).isEmpty())
                .orElse(null);
        Instance<?> bean = type == null ? null : container.createInstance().select(type);
        if (type == null
                || bean == null
                || !bean.isResolvable()
                || !Proxy.isProxyClass(bean.get().getClass())
                || !(Proxy.getInvocationHandler(bean.get()) instanceof PersistenceUnits units)
                || units.connections == null) {
            return Optional.empty();
        }
        try {
            Object source = type.getMethod("getDataSource", boolean.class, boolean.class, String.class)
                    .invoke(units.provider, true, name == null, name);
            return Optional.ofNullable((DataSource) source).map(units.connections::ofMuster);
        } catch (ReflectiveOperationException e) {
            // Helidon does not know a data source from JNDI. The probe then finds out whether that one joins.
            System.getLogger("io.muster.cdi").log(System.Logger.Level.DEBUG, "Helidon lacks the data source", e);
            return Optional.empty();
        }
    }

    private static Optional<Class<?>> providerType() {
        return Classes.load(PROVIDER, PersistenceUnits.class);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Exception {
        if (arguments == null || !method.getName().equals("getDataSource")) {
            return SharedConnections.forward(proxy, provider, method, arguments);
        }
        Object found = ClassMembers.invoke(method, provider, arguments);
        if (connections == null || !(found instanceof DataSource source) || !Objects.equals(arguments[0], true)) {
            return found;
        }
        return Objects.equals(arguments[2], name)
                ? connections.ofUnit(source)
                : connections.ofOtherUnit(source, Objects.toString(arguments[2], "default"));
    }
}
