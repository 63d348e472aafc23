package io.muster.cdi.service;

import io.muster.DeploymentRejectedException;
import io.muster.codes.DeploymentErrors;
import io.muster.service.entity.ShardGroupResolver;
import io.muster.spi.ContextCarrier;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.List;

/** Injects the beans that the services look up, so that a container that removes unused beans keeps them. */
@Dependent
public class ApplicationBeans {
    final Instance<ContextCarrier> carriers;
    private final Instance<ShardGroupResolver> resolvers;

    @Inject
    ApplicationBeans(@Any Instance<ContextCarrier> carriers, @Any Instance<ShardGroupResolver> resolvers) {
        this.carriers = carriers;
        this.resolvers = resolvers;
    }

    /** Returns the application's only resolver, or {@code ShardGroupResolver.NONE} if it has none. */
    ShardGroupResolver resolver() {
        if (resolvers.isAmbiguous()) {
            throw new DeploymentRejectedException(List.of(DeploymentErrors.ENTITY_OPTIONS
                    + " ShardGroupResolver: several beans have this type. Keep one for all entity types"));
        }
        return resolvers.isUnsatisfied() ? ShardGroupResolver.NONE : resolvers.get();
    }
}
