package io.muster.cdi.service;

import io.muster.DeploymentRejectedException;
import io.muster.service.entity.ShardGroupResolver;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.List;

/** Injects the application's shard group resolvers, so that a container that removes unused beans keeps them. */
@Dependent
public class ShardGroupResolvers {
    private final Instance<ShardGroupResolver> all;

    @Inject
    ShardGroupResolvers(@Any Instance<ShardGroupResolver> all) {
        this.all = all;
    }

    /** Returns the application's only resolver, or the one that resolves nothing. */
    ShardGroupResolver single() {
        if (all.isAmbiguous()) {
            throw new DeploymentRejectedException(List.of(
                    "MUSTER-1640 ShardGroupResolver: several beans have this type. Keep one for all entity types"));
        }
        return all.isUnsatisfied() ? ShardGroupResolver.NONE : all.get();
    }
}
