package io.muster.cdi.health;

import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import io.muster.status.ProbeRules;
import io.muster.status.StatusReport;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Startup;

/** The startup check: up once this node has recovered and replayed its log. A lost quorum never makes it fail. */
@Startup
@ApplicationScoped
public class RecoveryCheck implements HealthCheck {
    private final Cluster cluster;

    /** For the proxies of the container only. */
    @SuppressWarnings("NullAway") // no method of theirs uses it
    protected RecoveryCheck() {
        this.cluster = null;
    }

    @Inject
    RecoveryCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder response = HealthCheckResponse.named("muster-recovery");
        try {
            boolean recovered = true;
            for (String group : cluster.groups()) {
                recovered &= ProbeRules.recovered(cluster.glance(group).phase());
            }
            StatusData.add(response, new StatusReport(cluster.glance()).healthData());
            return response.status(recovered).build();
        } catch (NotReadyException e) {
            return response.withData("phase", e.phase().name())
                    .status(ProbeRules.recovered(e.phase()))
                    .build();
        }
    }
}
