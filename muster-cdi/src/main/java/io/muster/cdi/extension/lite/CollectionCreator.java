package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.MusterLifecycle;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;

/** Creates the bean of a named collection. */
public class CollectionCreator implements SyntheticBeanCreator<Object> {
    static final String NAME = "name";

    /** Called by the container. */
    public CollectionCreator() {}

    @Override
    public Object create(Instance<Object> lookup, Parameters parameters) {
        String name = parameters.get(NAME, String.class);
        return lookup.select(MusterLifecycle.class).get().services().namedBeans().entrySet().stream()
                .filter(bean -> bean.getKey().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no injection point names the collection '" + name + "'"))
                .getValue()
                .get();
    }
}
