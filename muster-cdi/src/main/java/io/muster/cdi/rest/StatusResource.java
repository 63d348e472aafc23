package io.muster.cdi.rest;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.cdi.Cluster;
import io.muster.service.management.internal.Redaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.List;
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
     * @return a JSON object with the fields described in {@link ClusterStatus} and {@link Member}
     * @throws NotFoundException if this node has no such group
     */
    @GET
    @Produces(MediaType.APPLICATION_JSON)
    public String status(@QueryParam("group") @Nullable String group) {
        if (group == null) {
            return json(cluster.status());
        }
        try {
            return json(cluster.status(group));
        } catch (IllegalArgumentException e) {
            throw new NotFoundException(
                    Response.status(Response.Status.NOT_FOUND)
                            .type(MediaType.TEXT_PLAIN)
                            .entity(e.getMessage())
                            .build(),
                    e);
        }
    }

    static String json(ClusterStatus status) {
        List<Json> members = new ArrayList<>();
        for (Member member : status.members()) {
            members.add(new Json()
                    .text("id", member.id())
                    .text("address", member.address())
                    .bool("voter", member.voter())
                    .text("role", member.role().name())
                    .text("state", member.state().name())
                    .number("lag", member.lag())
                    .number("lastContactMillis", member.lastContactMillis())
                    .texts("labels", member.labels().stream().sorted().toList()));
        }
        Json json = new Json()
                .text("nodeId", status.nodeId())
                .text("role", status.role())
                .number("term", status.term())
                .text("leaderId", status.leaderId())
                .list("members", members)
                .number("commitIndex", status.commitIndex())
                .number("appliedIndex", status.appliedIndex())
                .number("lastIndex", status.lastIndex())
                .number("snapshotIndex", status.snapshotIndex())
                // As text: a number of 64 bits does not survive a JSON reader that keeps doubles.
                .text("digest", "%016x".formatted(status.digest()))
                .text("group", status.group())
                .text("phase", status.phase().name())
                .number("lagMillis", status.lagMillis())
                .number("quorumContactMillis", status.quorumContactMillis())
                .text("reason", status.reason() == null ? null : Redaction.withoutPaths(status.reason()));
        if (status.warning() != null) {
            json.text("warning", Redaction.withoutPaths(status.warning()));
        }
        return json.toString();
    }
}
