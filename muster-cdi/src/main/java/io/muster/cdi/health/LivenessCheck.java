package io.muster.cdi.health;

import io.muster.MusterConfig;
import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import io.muster.status.ProbeRules;
import io.muster.status.StatusReport;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Liveness;

/**
 * The liveness check: down if the loop, the log writer or the applier is stuck or has failed. A lost quorum, lag or a
 * full disk never makes it fail, because restarting all nodes would make those worse.
 */
@Liveness
@ApplicationScoped
public class LivenessCheck implements HealthCheck {

    private final Cluster cluster;
    private final MusterConfig config;

    /** For the proxies of the container only. */
    @SuppressWarnings("NullAway") // no method of theirs uses it
    protected LivenessCheck() {
        this.cluster = null;
        this.config = null;
    }

    @Inject
    LivenessCheck(Cluster cluster, MusterConfig config) {
        this.cluster = cluster;
        this.config = config;
    }

    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder response = HealthCheckResponse.named("muster-live");
        try {
            String reason = null;
            for (String group : cluster.groups()) {
                String found = ProbeRules.notLive(cluster.glance(group), config);
                reason = reason == null ? found : reason;
            }
            StatusData.add(response, new StatusReport(cluster.glance()).healthData());
            return StatusData.answer(response, reason);
        } catch (NotReadyException e) {
            // Before the start and after the stop nothing runs that could be stuck.
            return response.withData("phase", e.phase().name()).up().build();
        }
    }
}
