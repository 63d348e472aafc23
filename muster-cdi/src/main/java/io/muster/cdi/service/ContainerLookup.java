package io.muster.cdi.service;

import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.System.Logger.Level;
import java.util.Optional;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Finds the runtime's resources, as beans or in JNDI. */
final class ContainerLookup {
    private ContainerLookup() {}

    /** Returns the one bean of a type that has the default qualifier, or else the first of some JNDI names. */
    static <T> Optional<T> find(BeanContainer container, Class<T> type, String... names) {
        Instance<T> bean = container.createInstance().select(type);
        return bean.isResolvable() ? Optional.of(bean.get()) : jndi(type, names);
    }

    /** Looks up JNDI names in order, and returns the first bound object that is an instance of {@code type}. */
    @SuppressWarnings("BanJNDI") // the names are constants or configuration, never input
    static <T> Optional<T> jndi(Class<T> type, String... names) {
        for (String name : names) {
            try {
                Object bound = InitialContext.doLookup(name);
                if (type.isInstance(bound)) {
                    return Optional.of(type.cast(bound));
                }
            } catch (NamingException | RuntimeException e) {
                System.getLogger("io.muster.cdi").log(Level.DEBUG, "JNDI has no {0}: {1}", name, e);
            }
        }
        return Optional.empty();
    }
}
