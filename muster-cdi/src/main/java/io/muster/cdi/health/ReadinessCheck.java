package io.muster.cdi.health;

import io.muster.cdi.Cluster;
import io.muster.cdi.extension.model.Addon;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/**
 * The readiness check of the default group, or of the first group. Depending on {@code muster.health.readiness}, the
 * node must be a member, be in contact with a leader that has a quorum, and be caught up. A single unreachable peer
 * never makes it fail. {@link GroupChecks} covers the other groups.
 */
@Readiness
@ApplicationScoped
public class ReadinessCheck implements HealthCheck {
    private final Cluster cluster;
    private final Addon.Health runtime;

    /** For the proxies of the container only. */
    @SuppressWarnings("NullAway") // no method of theirs uses it
    protected ReadinessCheck() {
        this.cluster = null;
        this.runtime = null;
    }

    @Inject
    ReadinessCheck(Cluster cluster, Addon.Health runtime) {
        this.runtime = runtime;
        this.cluster = cluster;
    }

    @Override
    public HealthCheckResponse call() {
        return new GroupReadiness("muster", cluster, cluster::glance).call(runtime::unready, runtime.notes());
    }
}
