package io.muster.cdi.service;

import io.muster.ClusterStatus;
import io.muster.NotReadyException;
import io.muster.service.Service;
import io.muster.service.Services;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives producers, interceptors and the management API access to the running services. */
@ApplicationScoped
public class ServiceRuntime {
    private volatile @Nullable Services services;

    /** Called by the container. */
    public ServiceRuntime() {}

    void set(Services running) {
        services = running;
    }

    /** Returns why a service keeps this node unready, or empty. */
    public Optional<String> unready() {
        Services running = services;
        return running != null && running.runs(Service.WORKFLOWS)
                ? running.workflows().unready()
                : Optional.empty();
    }

    /** Returns the services, or throws {@link NotReadyException} before the node has started. */
    public Services services() {
        Services known = services;
        if (known == null) {
            throw new NotReadyException(
                    ClusterStatus.Phase.STARTING,
                    "the node has not started yet; make the call after @Initialized(ApplicationScoped.class)",
                    null);
        }
        return known;
    }
}
