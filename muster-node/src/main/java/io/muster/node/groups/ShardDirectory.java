package io.muster.node.groups;

import io.muster.Requests;
import io.muster.duty.ConfinedTo;
import io.muster.node.loop.GroupDriver;
import io.muster.node.loop.LeaderReport;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.ReplicaFloors;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.SystemThreads;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.spi.Telemetry;
import java.io.ByteArrayOutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells every node who leads and holds each placed shard, and drops the replicas that this node no longer holds.
 *
 * <p>The configuration in a shard's own log is the only record of its placement. Each node sends the {@link
 * LeaderReport}s of the shards that it leads to all members, after a change and once a second. A report that is lost or
 * old delays calls, and never decides anything: only a committed configuration without this node drops a replica.
 */
@ConfinedTo("loop")
public final class ShardDirectory {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final Question<byte[], Empty> LEADERS =
            new Question<>("muster.placement.leaders", Body.BYTES, Body.EMPTY);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
    private static final int REPORT_BYTES = 33;

    private final NodeAccess node;
    private final GroupTable table;
    private final Requests requests;
    private final NodeStorage storage;
    private final ReplicaFloors floors;
    private final Map<Integer, LocalGroup> shards = new TreeMap<>();
    private final Map<Integer, ReplicaDrop> drops = new TreeMap<>();
    private final Map<Integer, LeaderReport> received = new ConcurrentSkipListMap<>();
    private final Map<String, Boolean> enabled = new ConcurrentSkipListMap<>();

    private Map<Integer, LeaderReport> sent = Map.of();
    private long checkAt;
    private long sendAt;

    /**
     * Creates the component that tracks the leader and members of each shard. Returns null if none is needed because
     * every group is replicated on all nodes.
     *
     * <p>In either case, this method first applies the voting restrictions in {@link ReplicaFloors}
     * to the groups. A replica whose log was deleted has lost entries that it once acknowledged, so it must not
     * vote until the group has admitted it again.
     */
    public static @Nullable ShardDirectory open(
            NodeAccess node, GroupTable table, NodeStorage storage, ReplicaFloors floors) {
        table.staticGroups()
                .values()
                .forEach(group -> group.driver()
                        .placement()
                        .floor(floors.floor(group.driver().id())));
        return node.ports().config().client()
                        || table.staticGroups().values().stream()
                                .noneMatch(group -> group.driver().placement().placed())
                ? null
                : new ShardDirectory(node, table, storage, floors);
    }

    private ShardDirectory(NodeAccess node, GroupTable table, NodeStorage storage, ReplicaFloors floors) {
        this.node = node;
        this.table = table;
        this.requests = node.requests();
        this.storage = storage;
        this.floors = floors;
        this.checkAt = node.environment().nanoTime();
        this.sendAt = checkAt;
        table.staticGroups().values().stream()
                .filter(group -> group.driver().placement().placed())
                .forEach(group -> shards.put(group.driver().id(), group));
        LEADERS.serve(requests, this::receive);
        Telemetry telemetry = node.ports().metrics().telemetry();
        telemetry.gauge(
                "muster_shards_held",
                () -> shards.values().stream()
                        .filter(group -> group.driver().placement().holds())
                        .count());
    }

    /**
     * Returns whether the given member is configured to place shards on selected nodes instead of on all nodes. The
     * result is empty if the member has not answered. Thread-safe.
     */
    public Optional<Boolean> isEnabledOn(String member) {
        return member.equals(node.ports().config().node().id())
                ? Optional.of(true)
                : Optional.ofNullable(enabled.get(member));
    }

    /**
     * Exchanges shard membership with the other nodes: processes the reports received from shard leaders, and
     * periodically reports on the shards that this node leads. Also continues to delete the local replicas of shards
     * that have removed this node. Called on every tick.
     */
    public void tick(long now) {
        if (!received.isEmpty()) {
            for (int id : List.copyOf(received.keySet())) {
                accept(Objects.requireNonNull(shards.get(id)), Objects.requireNonNull(received.remove(id)), now);
            }
        }
        for (int id : List.copyOf(drops.keySet())) {
            if (Objects.requireNonNull(drops.get(id)).tick(now)) {
                drops.remove(id);
                reopened(Objects.requireNonNull(shards.get(id)));
            }
        }
        if (now - checkAt >= 0) {
            checkAt = now + POLL_NANOS;
            report(now);
        }
    }

    private void accept(LocalGroup shard, LeaderReport report, long now) {
        GroupDriver driver = shard.driver();
        if (!driver.onReport(report) || drops.containsKey(driver.id())) {
            return;
        }
        Status local = driver.status();
        // Keeps the replica if its configuration is newer than the report. That configuration may admit this node
        // again, and the leader may already rely on this node's log.
        if (report.excludes(node.ports().self())
                && report.commit().atLeastAsUpToDateAs(driver.configuration())
                && local.role() != Role.LEADER
                && (local.last() > 0 || local.snapshot() > 0)) {
            int id = driver.id();
            ReplicaDrop.LogChange emptyLog =
                    () -> floors.drop(storage.log(), id, report.commit()) ? floors.floor(id) : null;
            drops.put(id, new ReplicaDrop(shard, node, storage, emptyLog, now));
        }
    }

    private void reopened(LocalGroup shard) {
        node.ports()
                .metrics()
                .telemetry()
                .counter("muster_replicas_dropped_total")
                .increment();
        LOG.log(
                Level.INFO,
                () -> "this node has dropped its replica of " + shard.handle().name());
    }

    private void report(long now) {
        Map<Integer, LeaderReport> led = new TreeMap<>();
        boolean due = now - sendAt >= 0;
        for (LocalGroup shard : shards.values()) {
            PublishedStatus seen = shard.driver().published();
            if (seen.leadingTerm() > 0) {
                LeaderReport report = LeaderReport.of(seen.status());
                led.put(shard.driver().id(), report);
                LeaderReport last = sent.getOrDefault(shard.driver().id(), LeaderReport.NONE);
                due |= last.commit().term() != report.commit().term()
                        || last.settled() != report.settled()
                        || !last.members().equals(report.members());
            }
        }
        if (due) {
            sent = led;
            sendAt = now + PERIOD.toNanos();
            led.forEach((id, report) ->
                    Objects.requireNonNull(shards.get(id)).driver().onReport(report));
            send(encode(led));
        }
    }

    private void send(byte[] body) {
        List<String> members = table.primary().status().membership().members().stream()
                .filter(member -> member.key() != node.ports().self())
                .map(member -> MemberInfo.of(member).id())
                .toList();
        enabled.keySet().retainAll(members);
        var all = SystemThreads.asSystem(() -> LEADERS.askAll(requests, members, body, PERIOD));
        for (Asked<Empty> asked : all.values()) {
            var _ = asked.later().thenAccept(reply -> {
                if (reply instanceof Reply.Silent<?>) {
                    enabled.remove(asked.member());
                } else {
                    enabled.put(asked.member(), reply instanceof Reply.Answered<?>);
                }
            });
        }
    }

    private static byte[] encode(Map<Integer, LeaderReport> reports) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        reports.forEach((id, report) -> {
            byte[] members = report.members().encode().toArray();
            out.writeBytes(ByteBuffer.allocate(REPORT_BYTES)
                    .putInt(id)
                    .putLong(report.leader())
                    .putLong(report.commit().index())
                    .putLong(report.commit().term())
                    .put((byte) (report.settled() ? 1 : 0))
                    .putInt(members.length)
                    .array());
            out.writeBytes(members);
        });
        return out.toByteArray();
    }

    /**
     * Decodes a peer's message that names the leader and members of shards, and queues its content for the next tick.
     * Runs outside the event loop. A malformed message fails the peer's request.
     */
    private Empty receive(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        while (in.hasRemaining()) {
            int id = in.getInt();
            long leader = in.getLong();
            EntryId commit = new EntryId(in.getLong(), in.getLong());
            boolean settled = in.get() != 0;
            byte[] members = new byte[Math.min(in.getInt(), in.remaining())];
            in.get(members);
            if (shards.containsKey(id)) {
                received.merge(
                        id,
                        new LeaderReport(leader, commit, Membership.decode(Payload.wrap(members)), settled),
                        (old, next) -> next.commit().atLeastAsUpToDateAs(old.commit()) ? next : old);
            }
        }
        return Empty.VALUE;
    }
}
