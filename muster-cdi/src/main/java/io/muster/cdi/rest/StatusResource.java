package io.muster.cdi.rest;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.cdi.Cluster;
import io.muster.internal.NodeInternals;
import io.muster.json.Json;
import io.muster.status.StatusReport;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The read-only resource {@code GET /muster/status}, which returns this node's view of the cluster.
 *
 * <p>Runtimes that scan for resources find this class. An application that lists its classes must list this one too.
 */
@Path("/muster/status")
@ApplicationScoped
public class StatusResource {
    private final Cluster cluster;

    /** For container proxies only. Jakarta REST requires a resource to have a public constructor. */
    @SuppressWarnings("NullAway") // a proxy never reads the field
    public StatusResource() {
        this.cluster = null;
    }

    @Inject
    StatusResource(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the status of a group.
     *
     * @param group the group name, or null for the default group
     * @return a JSON object with the fields described in {@link ClusterStatus} and {@link Member}, and under {@code
     *     release} those of {@link Administration.ReleaseStatus} if the group has releases
     * @throws NotFoundException if this node has no such group
     */
    @GET
    @Produces(MediaType.APPLICATION_JSON)
    public String status(@QueryParam("group") @Nullable String group) {
        if (group == null) {
            return json(cluster.glance().group());
        }
        try {
            return json(group);
        } catch (IllegalArgumentException e) {
            throw new NotFoundException(
                    Response.status(Response.Status.NOT_FOUND)
                            .type(MediaType.TEXT_PLAIN)
                            .entity(e.getMessage())
                            .build(),
                    e);
        }
    }

    private String json(String group) {
        // Anyone may call this resource, so it must not hash a large state. A test double of Cluster has no state.
        ClusterStatus status = cluster.telemetry() instanceof NodeInternals.Carrier node
                ? node.internals().replicas().boundedStatus(group)
                : cluster.status(group);
        return json(status, cluster.administration().release(status.group()));
    }

    static String json(ClusterStatus status, Optional<Administration.ReleaseStatus> release) {
        return Json.write(new StatusReport(status).summary(release));
    }
}
