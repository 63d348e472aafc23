package io.muster.cdi.service;

import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.CurrentEntity;
import io.muster.service.sharding.Sharding;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.InjectionPoint;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Produces the beans for entities. They can be injected before the node has started. */
@Dependent
public class EntityProducers {
    /** Called by the container. */
    public EntityProducers() {}

    @Produces
    @Dependent
    static EntityContext context() {
        return CurrentEntity.CONTEXT;
    }

    @Produces
    @ApplicationScoped
    static ClusterEntities clusterEntities(ServiceRuntime runtime) {
        return runtime.services().entities();
    }

    @Produces
    @ApplicationScoped
    static Sharding sharding(ServiceRuntime runtime) {
        return runtime.services().sharding();
    }

    @Produces
    @Dependent
    @SuppressWarnings("unchecked") // the class is the injection point's type argument
    static <T> Entities<T> entities(InjectionPoint point, ServiceRuntime runtime) {
        Class<T> api = (Class<T>) Objects.requireNonNull(
                EntityBinding.apiOf(point.getType()), "Entities needs an interface as its type argument");
        return new Deferred<>(runtime, api);
    }

    private static final class Deferred<T> implements Entities<T> {
        private final ServiceRuntime runtime;
        private final Class<T> api;
        private volatile @Nullable Entities<T> resolved;

        Deferred(ServiceRuntime runtime, Class<T> api) {
            this.runtime = runtime;
            this.api = api;
        }

        private Entities<T> target() {
            Entities<T> known = resolved;
            if (known == null) {
                known = runtime.services().entities().of(api);
                resolved = known;
            }
            return known;
        }

        @Override
        public EntityRef<T> ref(String id) {
            return target().ref(id);
        }

        @Override
        public List<String> tellAll(
                Collection<String> ids, @Nullable String key, Function<String, EntityRef.Tell<T>> tells) {
            return target().tellAll(ids, key, tells);
        }

        @Override
        public boolean cancel(String messageId) {
            return target().cancel(messageId);
        }

        @Override
        public List<StoredMessage> deadLetters(String id) {
            return target().deadLetters(id);
        }

        @Override
        public List<@Nullable Object> arguments(StoredMessage message) {
            return target().arguments(message);
        }
    }
}
