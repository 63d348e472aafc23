package io.muster.cdi.service;

import io.muster.service.entity.EntityType;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Creates the objects of entities as beans, and runs their methods in a request context. */
final class EntityBeans implements EntityType.Container {
    private final Map<Object, Runnable> disposers = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Map<Class<?>, Bean<?>> found = new ConcurrentHashMap<>();
    private volatile @Nullable BeanAccess access;

    void use(BeanAccess beans) {
        access = beans;
    }

    private BeanAccess access() {
        return Objects.requireNonNull(access, "the container has not started");
    }

    Object create(Class<?> type) {
        return create(found.computeIfAbsent(type, access()::find), type);
    }

    private <B> Object create(Bean<B> bean, Class<?> type) {
        BeanContainer container = access().container();
        CreationalContext<B> creation = container.createCreationalContext(bean);
        if (bean.getScope() != Dependent.class) {
            return container.getReference(bean, type, creation);
        }
        B instance = container.getContext(Dependent.class).get(bean, creation);
        disposers.put(instance, () -> bean.destroy(instance, creation));
        return instance;
    }

    @Override
    public <R> R run(Callable<R> code) throws Exception {
        return access().inRequest(code);
    }

    @Override
    public void dispose(Object instance) {
        Runnable disposer = disposers.remove(instance);
        if (disposer != null) {
            disposer.run();
        }
    }
}
