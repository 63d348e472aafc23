package io.muster.cdi.rest;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.cdi.Cluster;
import io.muster.inspect.ReplicaAccess;
import io.muster.json.Json;
import io.muster.status.Redaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.LinkedHashMap;
import java.util.Map;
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
        Administration administration = cluster.administration();
        // Anyone may call this resource, so it must not hash a large state.
        ClusterStatus status = ReplicaAccess.of(administration)
                .map(replicas -> replicas.boundedStatus(group))
                .orElseGet(() -> cluster.status(group));
        return json(status, administration.release(status.group()));
    }

    static String json(ClusterStatus status, Optional<Administration.ReleaseStatus> release) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("nodeId", status.nodeId());
        json.put("role", status.role());
        json.put("term", status.term());
        json.put("leaderId", status.leaderId());
        json.put(
                "members", status.members().stream().map(StatusResource::fields).toList());

        json.put("commitIndex", status.commitIndex());
        json.put("appliedIndex", status.appliedIndex());
        json.put("lastIndex", status.lastIndex());
        json.put("snapshotIndex", status.snapshotIndex());
        // As text: a number of 64 bits does not survive a JSON reader that keeps doubles.
        json.put("digest", "%016x".formatted(status.digest()));
        json.put("group", status.group());
        json.put("phase", status.phase());
        json.put("lagMillis", status.lagMillis());
        json.put("quorumContactMillis", status.quorumContactMillis());
        json.put("failuresTolerated", status.failuresTolerated());
        json.put("reason", status.reason() == null ? null : Redaction.withoutPaths(status.reason()));
        if (status.warning() != null) {
            json.put("warning", Redaction.withoutPaths(status.warning()));
        }
        release.ifPresent(known -> json.put("release", fields(known)));
        return Json.write(json);
    }

    /** Leaves out the texts of problems, which the warning has without paths. */
    private static Map<String, @Nullable Object> fields(Administration.ReleaseStatus release) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("active", release.active());
        json.put("openedIndex", release.openedIndex());
        json.put("next", release.next());
        json.put("progress", release.progress());
        json.put("nodes", release.nodes().stream().map(StatusResource::fields).toList());
        return json;
    }

    private static Map<String, @Nullable Object> fields(Administration.ReleaseStatus.Node node) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("id", node.id());
        json.put("release", node.release());
        json.put("standby", node.standby());
        return json;
    }

    private static Map<String, @Nullable Object> fields(Member member) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("id", member.id());
        json.put("address", member.address());
        json.put("voter", member.voter());
        json.put("role", member.role());
        json.put("state", member.state());
        json.put("lag", member.lag());
        json.put("lastContactMillis", member.lastContactMillis());
        json.put("labels", member.labels().stream().sorted().toList());
        return json;
    }
}
