package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.MusterLifecycle;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;

/** Creates a named bean of the services, such as a collection. */
public class NamedBeanCreator implements SyntheticBeanCreator<Object> {
    static final String NAME = "name";
    static final String READ_ONLY = "readOnly";

    /** Called by the container. */
    public NamedBeanCreator() {}

    @Override
    public Object create(Instance<Object> lookup, Parameters parameters) {
        String name = parameters.get(NAME, String.class);
        boolean readOnly = parameters.get(READ_ONLY, Boolean.class);
        return lookup.select(MusterLifecycle.class).get().services().namedBeans().stream()
                .filter(bean -> bean.name().equals(name) && bean.readOnly() == readOnly)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no injection point names the collection '" + name + "'"))
                .instance()
                .get();
    }
}
