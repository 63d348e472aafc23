package io.muster.cdi.health;

import io.muster.ClusterStatus;
import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import io.muster.status.Redaction;
import io.muster.status.StatusReport;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/**
 * The readiness check of one group. Used by {@link ReadinessCheck} for the main group and by {@link GroupChecks} for
 * the others.
 *
 * @param name the name of the check
 * @param cluster supplies the releases of the group
 * @param group supplies the local status of the group
 */
record GroupReadiness(String name, Cluster cluster, Supplier<ClusterStatus> group) implements HealthCheck {
    @Override
    public HealthCheckResponse call() {
        return call(Optional::empty, Map.of());
    }

    /** Checks the group, and then a further reason not to be ready. The notes leave the node ready. */
    HealthCheckResponse call(Supplier<Optional<String>> further, Map<String, Optional<String>> notes) {
        HealthCheckResponseBuilder response = HealthCheckResponse.named(name);
        notes.forEach((key, note) -> note.ifPresent(text -> response.withData(key, Redaction.forAnyone(text))));
        try {
            ClusterStatus status = group.get();
            StatusReport report = new StatusReport(status);
            StatusData.add(response, report.healthData());
            cluster.administration()
                    .release(status.group())
                    .ifPresent(release -> StatusData.add(response, report.releaseData(release)));
            return StatusData.answer(
                    response, Optional.ofNullable(status.reason()).or(further).orElse(null));
        } catch (NotReadyException e) {
            return StatusData.answer(response.withData("phase", e.phase().name()), e.getMessage());
        }
    }
}
