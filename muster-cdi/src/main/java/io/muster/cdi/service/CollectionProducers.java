package io.muster.cdi.service;

import io.muster.service.collection.ReplicatedCollections;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;

/** Produces the bean that gives access to collections whose names are known only at run time. */
@Dependent
public class CollectionProducers {
    /** Called by the container. */
    public CollectionProducers() {}

    @Produces
    @ApplicationScoped
    static ReplicatedCollections collections(ServiceRuntime runtime) {
        return runtime.services().collections();
    }
}
