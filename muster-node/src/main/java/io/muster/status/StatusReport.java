package io.muster.status;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.json.Json;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The status of a group for callers without credentials, without file paths and the texts of exceptions. For
 * compatibility, each endpoint keeps its own selection of the fields.
 */
public record StatusReport(ClusterStatus status) {
    /** Returns all components and the version of Muster, for {@code /muster/status} of the management server. */
    public Map<String, @Nullable Object> components() {
        Map<String, @Nullable Object> fields = Json.fields(status);
        // As text: a number of 64 bits does not survive a JSON reader that keeps doubles.
        fields.put("digest", HexFormat.of().toHexDigits(status.digest()));
        fields.put("musterVersion", MusterVersion.CURRENT);
        for (String message : List.of("reason", "failure", "warning")) {
            if (fields.get(message) instanceof String text) {
                fields.put(message, Redaction.forAnyone(text));
            }
        }
        return fields;
    }

    /** Returns the fields of {@code /muster/status} in a container. */
    public Map<String, @Nullable Object> summary(Optional<Administration.ReleaseStatus> release) {
        Map<String, @Nullable Object> all = components();
        all.put("members", status.members().stream().map(StatusReport::summary).toList());
        all.put("failuresTolerated", status.failuresTolerated());
        Map<String, @Nullable Object> fields = select(
                all,
                "nodeId role term leaderId members commitIndex appliedIndex lastIndex snapshotIndex digest group phase"
                        + " lagMillis quorumContactMillis failuresTolerated musterVersion reason warning");
        fields.remove("warning", null);
        release.ifPresent(known -> fields.put("release", summary(known)));
        return fields;
    }

    private static Map<String, @Nullable Object> summary(Member member) {
        Map<String, @Nullable Object> all = Json.fields(member);
        all.put("voter", member.voter());
        all.put("labels", member.labels().stream().sorted().toList());
        return select(all, "id address voter role state lag lastContactMillis labels");
    }

    /** Summarizes a release without its problem texts. The field {@code warning} reports them with paths removed. */
    private static Map<String, @Nullable Object> summary(Administration.ReleaseStatus release) {
        Map<String, @Nullable Object> all = Json.fields(release);
        all.put(
                "nodes",
                release.nodes().stream()
                        .map(node -> select(Json.fields(node), "id release standby"))
                        .toList());
        return select(all, "active openedIndex next progress nodes");
    }

    private static Map<String, @Nullable Object> select(Map<String, @Nullable Object> all, String names) {
        Map<String, @Nullable Object> selected = new LinkedHashMap<>();
        List.of(names.split(" ", -1)).forEach(name -> selected.put(name, all.get(name)));
        return selected;
    }

    /** Returns the data of a health check in a container: strings, numbers, booleans, and null for no value. */
    public Map<String, @Nullable Object> healthData() {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("node", status.nodeId());
        data.put("group", status.group());
        data.put("phase", status.phase().name());
        data.put("role", status.role());
        data.put("leader", Objects.requireNonNullElse(status.leaderId(), "none"));
        data.put("term", status.term());
        data.put("commit", status.commitIndex());
        data.put("applied", status.appliedIndex());
        data.put("lagMillis", status.lagMillis());
        data.put("members", status.members().size());
        data.put(
                "reachable",
                status.members().stream()
                        .filter(member ->
                                member.state() != Member.State.UNREACHABLE && member.state() != Member.State.UNKNOWN)
                        .count());
        data.put("failuresTolerated", status.failuresTolerated());
        data.put("warning", status.warning() == null ? null : Redaction.forAnyone(status.warning()));
        return data;
    }

    /** Returns this node's release and the progress of a switch, in the form of {@link #healthData}. */
    public Map<String, @Nullable Object> releaseData(Administration.ReleaseStatus release) {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        release.nodes().stream()
                .filter(node -> node.id().equals(status.nodeId()))
                .forEach(node -> {
                    data.put("release", node.release());
                    data.put("standby", node.standby());
                });
        data.put("activeRelease", release.active());
        data.put("nextRelease", release.next());
        data.put("switch", release.progress());
        return data;
    }
}
