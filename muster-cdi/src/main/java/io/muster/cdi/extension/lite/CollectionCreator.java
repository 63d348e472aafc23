package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.MusterLifecycle;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;

/** Creates the bean of a named collection. */
public class CollectionCreator implements SyntheticBeanCreator<Object> {
    static final String NAME = "name";
    static final String READ_ONLY = "readOnly";

    /** Called by the container. */
    public CollectionCreator() {}

    @Override
    public Object create(Instance<Object> lookup, Parameters parameters) {
        String name = parameters.get(NAME, String.class);
        boolean readOnly = parameters.get(READ_ONLY, Boolean.class);
        return lookup.select(MusterLifecycle.class).get().services().namedBeans().entrySet().stream()
                .filter(bean ->
                        bean.getKey().name().equals(name) && bean.getKey().readOnly() == readOnly)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no injection point names the collection '" + name + "'"))
                .getValue()
                .get();
    }
}
