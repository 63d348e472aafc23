package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.model.AnnotatedView;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.InjectedConstructor;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.literal.InjectLiteral;
import jakarta.enterprise.inject.spi.AnnotatedCallable;
import jakarta.enterprise.inject.spi.AnnotatedConstructor;
import jakarta.enterprise.inject.spi.AnnotatedField;
import jakarta.enterprise.inject.spi.AnnotatedMember;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedParameter;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The {@link AnnotatedType} of a class in a container that has none. Superclasses' members come first. A field with a
 * qualifier counts as injected, as it does in Quarkus. Of the constructors, it has only the one that is injected.
 *
 * @param <T> the class
 */
final class ReflectedType<T> extends AnnotatedView implements AnnotatedType<T> {
    private final Class<T> type;
    private final Set<AnnotatedConstructor<T>> constructors = new LinkedHashSet<>();
    private final Set<AnnotatedMethod<? super T>> methods = new LinkedHashSet<>();
    private final Set<AnnotatedField<? super T>> fields = new LinkedHashSet<>();

    @SuppressWarnings("unchecked") // a class's constructors construct it
    ReflectedType(Class<T> type, BeanContainer container) {
        super(type, List.of(type.getAnnotations()));
        this.type = type;
        InjectedConstructor.of(type)
                .ifPresent(each -> constructors.add(new ReflectedConstructor((Constructor<T>) each)));
        for (Class<?> owner : ClassMembers.hierarchy(type).toList().reversed()) {
            Stream.of(owner.getDeclaredMethods())
                    .filter(each -> !each.isSynthetic())
                    .forEach(each -> methods.add(new ReflectedMethod(each)));
            for (Field field : owner.getDeclaredFields()) {
                List<Annotation> annotations = new ArrayList<>(List.of(field.getAnnotations()));
                if (!field.isAnnotationPresent(Inject.class)
                        && !field.isAnnotationPresent(Produces.class)
                        && (field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0
                        && annotations.stream().anyMatch(each -> container.isQualifier(each.annotationType()))) {
                    annotations.add(InjectLiteral.INSTANCE);
                }
                fields.add(new ReflectedField(field, annotations));
            }
        }
    }

    @Override
    public Class<T> getJavaClass() {
        return type;
    }

    @Override
    public Set<AnnotatedConstructor<T>> getConstructors() {
        return constructors;
    }

    @Override
    public Set<AnnotatedMethod<? super T>> getMethods() {
        return methods;
    }

    @Override
    public Set<AnnotatedField<? super T>> getFields() {
        return fields;
    }

    private abstract class ReflectedMember extends AnnotatedView implements AnnotatedMember<T> {
        ReflectedMember(Type type, List<Annotation> annotations) {
            super(type, annotations);
        }

        @Override
        public boolean isStatic() {
            return Modifier.isStatic(getJavaMember().getModifiers());
        }

        @Override
        public AnnotatedType<T> getDeclaringType() {
            return ReflectedType.this;
        }
    }

    private final class ReflectedField extends ReflectedMember implements AnnotatedField<T> {
        private final Field field;

        ReflectedField(Field field, List<Annotation> annotations) {
            super(field.getGenericType(), annotations);
            this.field = field;
        }

        @Override
        public Field getJavaMember() {
            return field;
        }
    }

    private abstract class ReflectedCallable extends ReflectedMember implements AnnotatedCallable<T> {
        private final Executable executable;

        ReflectedCallable(Type type, Executable executable) {
            super(type, List.of(executable.getAnnotations()));
            this.executable = executable;
        }

        @Override
        public List<AnnotatedParameter<T>> getParameters() {
            return IntStream.range(0, executable.getParameterCount())
                    .<AnnotatedParameter<T>>mapToObj(
                            i -> new ReflectedParameter(this, executable.getParameters()[i], i))
                    .toList();
        }
    }

    private final class ReflectedMethod extends ReflectedCallable implements AnnotatedMethod<T> {
        private final Method method;

        ReflectedMethod(Method method) {
            super(method.getGenericReturnType(), method);
            this.method = method;
        }

        @Override
        public Method getJavaMember() {
            return method;
        }
    }

    private final class ReflectedConstructor extends ReflectedCallable implements AnnotatedConstructor<T> {
        private final Constructor<T> constructor;

        ReflectedConstructor(Constructor<T> constructor) {
            super(constructor.getDeclaringClass(), constructor);
            this.constructor = constructor;
        }

        @Override
        public Constructor<T> getJavaMember() {
            return constructor;
        }
    }

    private final class ReflectedParameter extends AnnotatedView implements AnnotatedParameter<T> {
        private final AnnotatedCallable<T> callable;
        private final int position;

        ReflectedParameter(AnnotatedCallable<T> callable, Parameter parameter, int position) {
            super(parameter.getParameterizedType(), List.of(parameter.getAnnotations()));
            this.callable = callable;
            this.position = position;
        }

        @Override
        public int getPosition() {
            return position;
        }

        @Override
        public AnnotatedCallable<T> getDeclaringCallable() {
            return callable;
        }
    }
}
