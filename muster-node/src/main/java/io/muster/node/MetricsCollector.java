package io.muster.node;

import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.apply.keys.KeyBudget;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.node.call.CallLimiter;
import io.muster.node.components.NodeComponents;
import io.muster.node.divergence.DiscardedValues;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.ClockGuard;
import io.muster.node.peer.FailureDetector;
import io.muster.node.peer.NodeContext;
import io.muster.raft.Status;
import io.muster.transport.DisconnectReason;
import io.muster.transport.NioTransport;
import io.muster.transport.Transport;
import io.muster.transport.TransportStats;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Collects the current values of all metrics of a node, on the caller's thread. */
final class MetricsCollector {
    private final NodeComponents parts;
    private final CallLimiter admission;
    private final LogStore log;
    private final Map<String, LongSupplier> gauges;

    MetricsCollector(
            NodeComponents parts, Transport transport, NodeNetwork network, CallLimiter admission, LogStore log) {
        this.parts = parts;
        this.admission = admission;
        this.log = log;
        NodeContext context = parts.context();
        this.gauges = gauges(transport, context.failureDetector());
        gauges.putAll(network.gauges());
        gauges.put("muster_clients_connected", context.clients()::count);
        gauges.put("muster_failures_tolerated", this::failuresTolerated);
        KeyBudget keys = context.metrics().keyBudget();
        keys.cover(() -> parts.groups().values().stream()
                .map(group -> group.state().keys())
                .toList());
        gauges.put("muster_idempotency_budget_bytes", keys::maxBytes);
        gauges.put(
                "muster_idempotency_used_bytes",
                () -> keys.bytesAt(parts.environment().clock().millis()));
        ClockGuard clock = context.peerAdmission().clockGuard();
        gauges.put("muster_clock_skew_milliseconds", clock::skewMillis);
        gauges.put("muster_clock_limited_total", clock::limitedEntries);
    }

    /** Returns the smallest {@link io.muster.ClusterStatus#failuresTolerated} of all groups. */
    private long failuresTolerated() {
        long now = parts.environment().nanoTime();
        return parts.table().shown().values().stream()
                .map(group -> parts.view()
                        .glance(group.handle().name(), group.driver().published(), group.state(), now))
                .mapToLong(ClusterStatus::failuresTolerated)
                .min()
                .orElse(0);
    }

    SortedMap<String, Long> collect() {
        SortedMap<String, Long> values = new TreeMap<>(parts.context().metrics().values());
        gauges.forEach((name, gauge) -> values.put(name, gauge.getAsLong()));
        IdempotencyKeys.Parts keys = parts.context()
                .metrics()
                .keyBudget()
                .partsAt(parts.environment().clock().millis());
        values.put("muster_idempotency_protected_bytes{kind=\"own\"}", keys.own());
        values.put("muster_idempotency_protected_bytes{kind=\"recent\"}", keys.recent());
        values.put("muster_idempotency_protected_bytes{kind=\"receipts\"}", keys.receipts());
        HeapBudget heap = parts.context().metrics().heapBudget();
        HeapUsage usage = heap.shown();
        values.put("muster_heap_max_bytes", usage.heap());
        values.put("muster_heap_used_bytes", usage.measured());
        values.put("muster_heap_evictable_bytes", usage.evictable());
        heap.holders().forEach((kind, bytes) -> values.put("muster_heap_held_bytes{kind=\"" + kind + "\"}", bytes));
        LogStats stats = log.stats();
        values.put("muster_log_appends_total", stats.entries());
        values.put("muster_log_bytes_total", stats.bytes());
        values.put("muster_log_syncs_total", stats.forces());
        values.put("muster_log_segments", stats.segments());
        values.put("muster_log_segments_gone_total", stats.segmentsGone());
        values.put("muster_log_reads_total", stats.entriesRead());
        values.put("muster_inflight_bytes", admission.bytes());
        values.put("muster_queue_length", (long) admission.calls());
        values.merge("muster_overload_refused_total", admission.refused(), Long::sum);
        Map<String, LocalGroup> groups = parts.table().shown();
        values.put("muster_groups_active", (long) groups.size());
        groups.forEach((name, localGroup) -> add(values, name, localGroup));
        addPeerLag(values);
        return values;
    }

    /**
     * Adds one metric per peer to {@code values}: the largest number of log entries by which the peer lags in any
     * group. A node may lead thousands of groups, so the lag is not reported for each group separately.
     */
    private void addPeerLag(Map<String, Long> values) {
        Map<Long, Long> lags = new HashMap<>();
        for (Status status : parts.statuses()) {
            status.peers().forEach(peer -> lags.merge(peer.peer(), status.last() - peer.match(), Math::max));
        }
        parts.context().knownMembers().members().forEach((key, member) -> {
            if (!member.id().equals(parts.config().node().id())) {
                values.put("muster_raft_peer_lag_entries{peer=\"" + member.id() + "\"}", lags.getOrDefault(key, 0L));
            }
        });
    }

    private void add(SortedMap<String, Long> values, String name, LocalGroup localGroup) {
        String label = "{group=\"" + name + "\"}";
        var status = localGroup.driver().published().status();
        long leads = parts.view()
                                .leadingTerm(
                                        localGroup.driver().published(),
                                        parts.environment().nanoTime())
                        > 0
                ? 1
                : 0;
        values.put("muster_raft_term" + label, status.term());
        values.put("muster_raft_is_leader" + label, leads);
        values.put("muster_raft_commit_index" + label, status.commit());
        values.put("muster_raft_applied_index" + label, localGroup.state().applied());
        values.put("muster_raft_durable_index" + label, status.durable());
        values.put("muster_raft_last_index" + label, status.last());
        values.put(
                "muster_write_wait_milliseconds" + label,
                localGroup.state().overload().waitMillis());
        values.put("muster_snapshot_index" + label, status.snapshot());
        values.put("muster_raft_voters" + label, (long)
                status.membership().electorate().voters().size());
        values.put("muster_diverged" + label, localGroup.state().divergence() == null ? 0L : 1L);
        DivergenceDetector detector = localGroup.state().detector();
        if (detector != null) {
            addWrites(values, "muster_forked_write", name, detector.forkedWrites());
            addWrites(values, "muster_replayed_write", name, detector.replay().writes());
        }
        DiscardedValues discarded = detector == null ? null : detector.discarded();
        values.put("muster_values_discarded" + label, discarded == null || discarded.warning() == null ? 0L : 1L);
        IdempotencyKeys.Usage keys = localGroup.state().keys().usage();
        values.put("muster_idempotency_keys" + label, (long) keys.keys());
        values.put("muster_idempotency_receipts" + label, keys.receipts());
        values.put(
                "muster_idempotency_oldest_result_seconds" + label,
                TimeUnit.MILLISECONDS.toSeconds(keys.oldestResultAge(
                        parts.environment().clock().millis(),
                        parts.context().metrics().keyBudget().window())));
        values.put("muster_idempotency_bytes" + label, keys.bytes());
        values.put(
                "muster_idempotency_fill_ppm" + label,
                keys.bytes() * 1_000_000 / parts.context().metrics().keyBudget().maxBytes());
        values.put("muster_idempotency_evicted_total" + label, keys.evicted());
        values.put("muster_sessions_active" + label, (long) localGroup.state().sessions());
        values.put(
                "muster_commands_deduplicated_total" + label, localGroup.state().duplicates());
        parts.releases().status(name).ifPresent(release -> add(values, label, release));
    }

    private void add(Map<String, Long> values, String label, ReleaseStatus release) {
        String self = parts.config().node().id();
        boolean standby = release.nodes().stream().anyMatch(node -> node.id().equals(self) && node.standby());
        values.put("muster_release_in_force" + label, release.active() == null ? 0L : 1L);
        values.put("muster_release_standby" + label, standby ? 1L : 0L);
        values.put("muster_release_switch_pending" + label, release.next() == null ? 0L : 1L);
        // Ignore a warning while no release is active yet: it only says why the first one has not opened.
        values.put("muster_release_waiting" + label, release.active() != null && release.warning() != null ? 1L : 0L);
    }

    private static Map<String, LongSupplier> gauges(Transport transport, FailureDetector failureDetector) {
        Map<String, LongSupplier> gauges = new TreeMap<>();
        gauges.put("muster_members_healthy", failureDetector::reached);
        if (transport instanceof NioTransport sockets) {
            TransportStats stats = sockets.stats();
            gauges.put("muster_transport_connections", stats::open);
            gauges.put("muster_transport_plain_connections", stats::plain);
            gauges.put(
                    "muster_transport_messages_total{dir=\"in\",lane=\"control\"}",
                    () -> stats.count(TransportStats.Counter.MESSAGES_IN));
            gauges.put(
                    "muster_transport_messages_total{dir=\"out\",lane=\"control\"}",
                    () -> stats.count(TransportStats.Counter.MESSAGES_OUT));
            gauges.put(
                    "muster_transport_messages_total{dir=\"in\",lane=\"bulk\"}",
                    () -> stats.count(TransportStats.Counter.CALLS_IN));
            gauges.put(
                    "muster_transport_messages_total{dir=\"out\",lane=\"bulk\"}",
                    () -> stats.count(TransportStats.Counter.CALLS_OUT));
            gauges.put("muster_transport_bytes_total{dir=\"in\"}", () -> stats.count(TransportStats.Counter.BYTES_IN));
            gauges.put(
                    "muster_transport_bytes_total{dir=\"out\"}", () -> stats.count(TransportStats.Counter.BYTES_OUT));
            for (TransportStats.Counter counter : List.of(
                    TransportStats.Counter.ACCEPTED,
                    TransportStats.Counter.ESTABLISHED,
                    TransportStats.Counter.DROPPED_UNCONNECTED,
                    TransportStats.Counter.DROPPED_FULL,
                    TransportStats.Counter.DROPPED_TOO_LARGE,
                    TransportStats.Counter.PAUSED,
                    TransportStats.Counter.ACCEPT_FAILURES)) {
                String name = counter.name().toLowerCase(Locale.ROOT);
                gauges.put("muster_transport_" + name + "_total", () -> stats.count(counter));
            }
            for (DisconnectReason reason : DisconnectReason.values()) {
                String label = "{reason=\"" + reason.name().toLowerCase(Locale.ROOT) + "\"}";
                gauges.put("muster_transport_disconnects_total" + label, () -> stats.disconnects(reason));
                gauges.put("muster_handshake_refused_total" + label, () -> stats.refusals(reason));
            }
        }
        return gauges;
    }

    /**
     * Adds one series for each write method. The label omits the parameter list, whose commas some registries reject.
     */
    private static void addWrites(Map<String, Long> values, String metric, String group, List<String> writes) {
        for (String write : writes) {
            String name = write.replaceFirst("\\(.*", "").replaceAll("[^\\w.$-]", "_");
            values.put(metric + "{group=\"" + group + "\",write=\"" + name + "\"}", 1L);
        }
    }
}
