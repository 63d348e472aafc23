package io.muster.cdi.extension.model;

import jakarta.enterprise.inject.spi.Annotated;
import java.lang.annotation.Annotation;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A class, member or parameter with a given set of annotations. */
public class AnnotatedView implements Annotated {
    private final Type type;
    private final Set<Annotation> annotations;

    protected AnnotatedView(Type type, Collection<Annotation> annotations) {
        this.type = type;
        this.annotations = new LinkedHashSet<>(annotations);
    }

    @Override
    public Type getBaseType() {
        return type;
    }

    @Override
    public Set<Type> getTypeClosure() {
        Set<Type> closure = new LinkedHashSet<>(List.of(Object.class));
        addWithSupertypes(type, closure);
        return closure;
    }

    private static void addWithSupertypes(@Nullable Type type, Set<Type> closure) {
        if (type != null
                && closure.add(type)
                && (type instanceof ParameterizedType generic ? generic.getRawType() : type) instanceof Class<?> raw) {
            addWithSupertypes(raw.getGenericSuperclass(), closure);
            Stream.of(raw.getGenericInterfaces()).forEach(parent -> addWithSupertypes(parent, closure));
        }
    }

    @Override
    public <A extends Annotation> @Nullable A getAnnotation(Class<A> wanted) {
        return getAnnotations(wanted).stream().findFirst().orElse(null);
    }

    @Override
    public <A extends Annotation> Set<A> getAnnotations(Class<A> wanted) {
        return annotations.stream().filter(wanted::isInstance).map(wanted::cast).collect(Collectors.toSet());
    }

    @Override
    public Set<Annotation> getAnnotations() {
        return annotations;
    }

    @Override
    public boolean isAnnotationPresent(Class<? extends Annotation> wanted) {
        return annotations.stream().anyMatch(wanted::isInstance);
    }
}
