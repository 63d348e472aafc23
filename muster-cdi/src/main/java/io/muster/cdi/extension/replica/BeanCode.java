package io.muster.cdi.extension.replica;

import io.muster.bytecode.CodeFingerprint;
import io.muster.cdi.extension.model.ReplicatedBean;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the class files that the replicated beans of one group can reach, through references, through beans that
 * implement a type, and through the producers of a type. Thread-safe.
 */
public final class BeanCode implements LongSupplier {

    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final String group;
    private final List<Class<?>> roots;
    private final List<Class<?>> implementations = new ArrayList<>();
    private final Map<Class<?>, List<Class<?>>> producers = new HashMap<>();
    private @Nullable Long fingerprint;

    /** Records the beans of a container. Class files are read when the hash is first needed. */
    public BeanCode(String group, List<ReplicatedBean<?>> beans, BeanContainer container) {
        this.group = group;
        this.roots = beans.stream().<Class<?>>map(ReplicatedBean::javaClass).toList();
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            Class<?> owner = bean.getBeanClass();
            if (owner != null && (isOfApplication(owner) || !sameSource(owner, BeanCode.class))) {
                implementations.add(owner);
                bean.getTypes().forEach(type -> addProducer(type, owner));
            }
        }
    }

    private void addProducer(Type type, Class<?> owner) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        // The runtime's producers of JDK types, such as those of configuration values, reach most of the runtime.
        if (raw instanceof Class<?> produced
                && !produced.isAssignableFrom(owner)
                && (produced.getClassLoader() != null || isOfApplication(owner))) {
            producers.computeIfAbsent(produced, any -> new ArrayList<>()).add(owner);
        }
    }

    private boolean isOfApplication(Class<?> type) {
        return roots.stream().anyMatch(root -> sameSource(root, type));
    }

    private static boolean sameSource(Class<?> one, Class<?> other) {
        return Objects.equals(location(one), location(other));
    }

    private static @Nullable String location(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null ? null : String.valueOf(source.getLocation());
    }

    @Override
    public synchronized long getAsLong() {
        if (fingerprint == null) {
            fingerprint = CodeFingerprint.of(
                    roots,
                    implementations,
                    producers,
                    () -> LOG.log(
                            Level.WARNING,
                            "MUSTER-0613 the beans of group " + group + " reach too many classes to hash them all, so"
                                    + " a changed library may go unnoticed. Set muster.release to the version of your"
                                    + " build"));
        }
        return fingerprint;
    }
}
