package io.muster.cdi.health;

import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import io.muster.status.ProbeRules;
import io.muster.status.StatusReport;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.stream.Stream;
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
            String reason = cluster.groups().stream()
                    .flatMap(group -> Stream.ofNullable(ProbeRules.notStarted(cluster.glance(group))))
                    .findFirst()
                    .orElse(null);
            StatusData.add(response, new StatusReport(cluster.glance()).healthData());
            return StatusData.answer(response, reason);
        } catch (NotReadyException e) {
            return StatusData.answer(
                    response.withData("phase", e.phase().name()),
                    ProbeRules.recovered(e.phase()) ? null : e.getMessage());
        }
    }
}
