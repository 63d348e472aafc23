package io.muster.cdi.extension.lite;

import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import java.util.ArrayList;
import java.util.List;

/**
 * What the build extension has recorded.
 *
 * @param classes the enabled bean classes that use Muster
 */
public record LiteApplication(List<Class<?>> classes) {
    /** Loads the recorded classes. */
    public static class Creator implements SyntheticBeanCreator<LiteApplication> {
        static final String CLASSES = "classes";

        /** Called by the container. */
        public Creator() {}

        @Override
        public LiteApplication create(Instance<Object> lookup, Parameters parameters) {
            List<Class<?>> classes = new ArrayList<>();
            for (String name : parameters.get(CLASSES, String[].class)) {
                try {
                    classes.add(
                            Class.forName(name, false, Thread.currentThread().getContextClassLoader()));
                } catch (ClassNotFoundException e) {
                    throw new IllegalStateException("the bean class " + name + " is missing at run time", e);
                }
            }
            return new LiteApplication(classes);
        }
    }
}
