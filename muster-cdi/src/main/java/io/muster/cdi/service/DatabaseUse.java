package io.muster.cdi.service;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.service.outbox.Outbox;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.Field;
import java.util.Collection;
import javax.sql.DataSource;

/** Tells whether an application has a database, also if Muster does not use it. */
public final class DatabaseUse {
    private DatabaseUse() {}

    /** Returns whether the application has a data source or a persistence unit, or one of its classes refers to one. */
    public static boolean exists(Collection<Class<?>> classes, BeanContainer container) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return (loader != null && loader.getResource("META-INF/persistence.xml") != null)
                || !container.getBeans(DataSource.class, Any.Literal.INSTANCE).isEmpty()
                || classes.stream()
                        .filter(type -> !Classes.isOfJdk(type) && !Classes.isOfMuster(type))
                        .flatMap(ClassMembers::fields)
                        .map(Field::getType)
                        .anyMatch(type -> DataSource.class.isAssignableFrom(type)
                                || type == Outbox.class
                                || type.getName().startsWith("jakarta.persistence.EntityManager"));
    }
}
