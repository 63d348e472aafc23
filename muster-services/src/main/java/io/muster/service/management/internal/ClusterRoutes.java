package io.muster.service.management.internal;

import io.muster.ClusterStatus;
import io.muster.GroupException;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.MusterNode;
import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.backup.internal.BackupDownload;
import io.muster.service.internal.Names;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.NodeInfo;
import io.muster.service.management.NodeLoad;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes for members, leaders, shards, snapshots and backups. */
final class ClusterRoutes {

    private final Services services;
    private final MusterNode node;
    private final Instant started;
    private final Drains drains;
    private final AtomicBoolean backingUp = new AtomicBoolean();

    ClusterRoutes(Services services, Instant started) {
        this.services = services;
        this.node = services.node();
        this.started = started;
        this.drains = new Drains(services);
    }

    List<Route> routes() {
        PeerViews peers = new PeerViews(services);
        return Stream.of(
                        clusterRoutes(peers),
                        nodeRoutes(),
                        placementRoutes(),
                        new ReleaseRoutes(services, peers).routes())
                .flatMap(List::stream)
                .toList();
    }

    private List<Route> placementRoutes() {
        return List.of(
                Route.of(
                        Operation.PLACEMENT,
                        PlacementStatus.class,
                        _ -> services.runsShards()
                                ? services.sharding().placement()
                                : new PlacementStatus(false, true, Optional.empty(), List.of(), List.of())),
                Route.change(
                        Operation.PLACEMENT_DRAIN, in -> services.sharding().setDraining(in.text("node"), true)),
                Route.change(
                        Operation.PLACEMENT_RESUME, in -> services.sharding().setDraining(in.text("node"), false)));
    }

    private List<Route> clusterRoutes(PeerViews peers) {
        return List.of(
                Route.of(Operation.NODE, NodeInfo.class, this::info),
                Route.list(Operation.MEMBERS, Member.class, in -> peers.members(group(in))),
                Route.list(Operation.LOAD, NodeLoad.class, in -> peers.loads(group(in))),
                Route.change(
                        Operation.MEMBERS_ADD,
                        in -> change(in, in.flag("learner") ? MemberChange.Kind.ADD_LEARNER : MemberChange.Kind.ADD)),
                Route.change(Operation.MEMBERS_PROMOTE, in -> change(in, MemberChange.Kind.PROMOTE)),
                Route.change(Operation.MEMBERS_DEMOTE, in -> change(in, MemberChange.Kind.DEMOTE)),
                Route.change(Operation.MEMBERS_REMOVE, in -> change(in, MemberChange.Kind.REMOVE)),
                Route.change(Operation.MEMBERS_DRAIN, in -> drains.ask(in.text("id"), true, in.timeout())),
                Route.change(Operation.MEMBERS_RESUME, in -> drains.ask(in.text("id"), false, in.timeout())),
                Route.change(Operation.LEADERSHIP_TRANSFER, this::transfer));
    }

    private List<Route> nodeRoutes() {
        return List.of(
                Route.change(Operation.DRAIN, this::drain),
                Route.list(
                        Operation.SHARDS,
                        ShardStatus.class,
                        _ -> services.runsShards() ? services.sharding().status() : List.of()),
                Route.change(Operation.SHARDS_WEIGHT, this::setWeight),
                Route.change(Operation.LABELS, this::setLabels),
                Route.change(Operation.SNAPSHOT, in -> eachGroup(in, node.administration()::snapshot)),
                Route.change(
                        Operation.STATE_ADOPT,
                        in -> node.administration().adoptState(group(in), in.text("id"), in.timeout())),
                Route.change(
                        Operation.WRITE_VOID,
                        in -> node.administration().voidWrite(group(in), in.index("index"), in.timeout())),
                Route.of(Operation.LOG_COMPACT, Map.class, this::compact),
                Route.of(
                        Operation.BACKUP,
                        byte[].class,
                        in -> backup(node, in.text("description"), in.timeout(), backingUp)));
    }

    static ApiResponse backup(MusterNode node, String description, Duration timeout, AtomicBoolean busy) {
        if (!busy.compareAndSet(false, true)) {
            throw new Rejection(429, "this node is already sending a backup: wait for its end, or ask another node");
        }
        BackupDownload download = BackupDownload.start(node, description, timeout, () -> busy.set(false));
        return ApiResponse.of(200, "application/octet-stream", download::send)
                .with("Content-Disposition", "attachment; filename=\"muster.backup\"");
    }

    private Map<String, @Nullable Object> info(Arguments in) {
        List<ClusterStatus> groups = groups(node);
        Optional<String> reason = groups.stream()
                .filter(group -> !group.ready())
                .findFirst()
                .map(group -> group.reason() + " (group " + group.group() + ")")
                .or(() -> services.unwrap(Builds.class).checks().unready(false));
        List<String> running = Stream.of(Service.values())
                .filter(services::runs)
                .map(service -> service.name().toLowerCase(Locale.ROOT))
                .toList();
        NodeInfo info = new NodeInfo(
                node.id(),
                node.config().node().clusterName(),
                started,
                reason,
                running,
                in.caller.level() == Access.Level.ADMIN,
                groups);
        Map<String, @Nullable Object> fields = Json.fields(info);
        fields.put("failuresTolerated", info.failuresTolerated());
        fields.put("role", in.caller.level().name().toLowerCase(Locale.ROOT));
        fields.put("changes", changes(in.caller));
        fields.put(
                "keyWindowMillis", node.config().sessions().idempotencyWindow().toMillis());
        return fields;
    }

    /** Returns the paths of the changes that a caller may make on this node. */
    private List<String> changes(Access.Caller caller) {
        boolean writes = node.config().get(ServiceKeys.MANAGEMENT_ALLOW_WRITES);
        return Stream.of(Operation.values())
                .filter(each -> writes || !WriteRoutes.GUARDED.contains(each))
                .map(Operation::declaration)
                .filter(each -> each.method().equals("POST")
                        && caller.level().compareTo(Access.needed(each.method(), each.path())) >= 0)
                .map(Declaration::path)
                .toList();
    }

    static List<ClusterStatus> groups(MusterNode node) {
        List<ClusterStatus> groups = new ArrayList<>();
        for (String name : node.groups()) {
            try {
                groups.add(name.equals(MusterNode.DEFAULT_GROUP) ? 0 : groups.size(), node.glance(name));
            } catch (IllegalArgumentException | GroupException e) {
                // The group was deleted meanwhile.
            }
        }
        return groups;
    }

    private String group(Arguments in) {
        return group(node, in);
    }

    static String group(MusterNode node, Arguments in) {
        List<String> groups = node.groups();
        String name = in.text("group");
        if (name.isEmpty()) {
            return groups.contains(MusterNode.DEFAULT_GROUP) ? MusterNode.DEFAULT_GROUP : groups.getFirst();
        } else if (!groups.contains(name)) {
            throw new Rejection(
                    404,
                    "there is no group '" + Names.shown(name, 64) + "': use one of "
                            + Names.shown(groups.toString(), 400));
        }
        return name;
    }

    private void change(Arguments in, MemberChange.Kind kind) {
        node.administration().change(List.of(new MemberChange(in.text("id"), kind, in.text("address"))), in.timeout());
    }

    private void transfer(Arguments in) {
        if (in.text("to").isEmpty()) {
            node.administration().stepDown(group(in), in.timeout());
        } else {
            node.administration().transfer(group(in), in.text("to"), in.timeout());
        }
    }

    private Map<String, Long> compact(Arguments in) {
        checkTarget(in);
        Map<String, Long> firstIndexes = new LinkedHashMap<>();
        eachGroup(
                in,
                (group, timeout) ->
                        firstIndexes.put(group, node.administration().compact(group, timeout)));
        return firstIndexes;
    }

    private void eachGroup(Arguments in, BiConsumer<String, Duration> action) {
        long deadline = node.host().nanoTime() + in.timeout().toNanos();
        List<String> held = node.groups().stream()
                .filter(name -> node.group(name).isLocal())
                .toList();
        for (String group : in.text("group").isEmpty() ? held : List.of(group(in))) {
            action.accept(group, left(deadline));
        }
    }

    private Duration left(long deadline) {
        return Duration.ofNanos(Math.max(1_000_000, deadline - node.host().nanoTime()));
    }

    /** Refuses a request that names another node. A load balancer may send a request to any node. */
    private void checkTarget(Arguments in) {
        if (!in.text("node").isEmpty() && !in.text("node").equals(node.id())) {
            throw new Rejection(
                    409,
                    "this is node '" + node.id() + "', not '" + Names.shown(in.text("node"), 128)
                            + "': call that node's own address");
        }
    }

    private void setWeight(Arguments in) {
        checkTarget(in);
        if (!services.runsShards()) {
            throw new Rejection(404, "node '" + node.id() + "' runs no shards, so it has no weight");
        }
        services.sharding().setWeight(in.number("weight", 0));
    }

    private void setLabels(Arguments in) {
        checkTarget(in);
        if (!in.values.containsKey("labels")) {
            throw new Rejection(400, "the parameter 'labels' is missing: give an empty one to remove all labels");
        }
        node.administration()
                .setLabels(Stream.of(in.text("labels").split(",", -1))
                        .filter(label -> !label.isBlank())
                        .toList());
    }

    private void drain(Arguments in) {
        checkTarget(in);
        drains.drain(in.timeout());
    }
}
