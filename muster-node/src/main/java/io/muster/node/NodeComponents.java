package io.muster.node;

import io.muster.MusterConfig;
import io.muster.duty.Worker;
import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.node.call.CallLimiter;
import io.muster.node.client.StatusView;
import io.muster.node.env.EventHub;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.env.NodeHealth;
import io.muster.node.env.NodeLogger;
import io.muster.node.env.NodeMetrics;
import io.muster.node.env.NodeThreads;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.KnownMembers;
import io.muster.node.peer.NodeContext;
import io.muster.node.peer.NodeMetadataWriter;
import io.muster.node.state.Applier;
import io.muster.raft.Status;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * What a running node consists of.
 *
 * @param config configuration in force
 * @param knownMembers who the members are
 * @param table the groups by name, in the order of the API
 * @param health where the node is in its life
 * @param admission the door for calls
 * @param events where events go
 * @param view what callers see
 * @param counters counters of calls and applies
 * @param threads the threads
 * @param log the log, for its counters
 * @param metadata writes what the node must remember of others
 * @param release lets go of the data directory
 * @param gauges further values by name
 * @param environment clocks and threads
 */
record NodeComponents(
        MusterConfig config,
        KnownMembers knownMembers,
        GroupTable table,
        NodeHealth health,
        CallLimiter admission,
        EventHub events,
        StatusView view,
        NodeMetrics counters,
        NodeThreads threads,
        LogStore log,
        NodeMetadataWriter metadata,
        Runnable release,
        Map<String, LongSupplier> gauges,
        NodeEnvironment environment) {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long LOOK_NANOS = 1_000_000;

    /** All groups that run now, by name. */
    Map<String, LocalGroup> groups() {
        return table.all();
    }

    /** Ends the threads, the loop first. The directory is let go of when the last one that writes there is through. */
    void close(long deadline) {
        threads.loop().stop();
        var unusedLoop = end(threads.loop(), "muster-loop", deadline);
        threads.appliers().forEach(Worker::stop);
        threads.maintenance().stop();
        threads.snapshotWorker().stop();
        threads.log().stop();
        List<CompletableFuture<?>> writers = new ArrayList<>();

        writers.add(end(threads.log(), "muster-log", deadline));
        writers.add(end(threads.maintenance(), "muster-bg", deadline));
        writers.add(end(threads.snapshotWorker(), "muster-courier", deadline));
        threads.appliers().forEach(applier -> writers.add(end(applier, Applier.NAME, deadline)));
        await(() -> !metadata.isDurable() && health.failure() == null, deadline);
        CompletableFuture<?> page = metadata.close();
        await(() -> !page.isDone(), deadline);
        if (!page.isDone()) {
            leftBehind("muster-diary");
        }
        writers.add(page);
        CompletableFuture<?> all = CompletableFuture.allOf(writers.toArray(CompletableFuture<?>[]::new));
        if (all.isDone()) {
            release.run();
        } else {
            var unused = all.thenRun(release);
        }
    }

    private CompletableFuture<?> end(Worker thread, String name, long deadline) {
        if (!thread.join(Math.max(LOOK_NANOS, deadline - environment.nanoTime()))) {
            leftBehind(name);
        }
        return thread.ended();
    }

    private static void leftBehind(String name) {
        LOG.log(
                Level.WARNING,
                () -> "MUSTER-0103 " + name + " did not end within muster.shutdown.timeout; it is left behind");
    }

    /** Lets whoever stops this node wait until a time. */
    void await(BooleanSupplier busy, long until) {
        // a stop in order is worth its time also to a thread that was interrupted, but must not spin for it
        boolean interrupted = Thread.interrupted();
        while (busy.getAsBoolean() && until - environment.nanoTime() > 0) {
            environment.park(this, LOOK_NANOS);
            interrupted |= Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** State of the replicas, as the loop has published it last. */
    List<Status> statuses() {
        return statuses(table.all());
    }

    /** The same of the groups that run as long as the node: every member has them, at any time. */
    List<Status> staticGroups() {
        return statuses(table.staticGroups());
    }

    private static List<Status> statuses(Map<String, LocalGroup> groups) {
        return groups.values().stream()
                .map(unit -> unit.driver().snapshot().status())
                .toList();
    }

    /** Where members may be dialled, the leaders first. */
    List<String> endpoints(NodeContext context) {
        List<String> all = new ArrayList<>();
        Stream.concat(statuses().stream().map(Status::leader), knownMembers.members().keySet().stream())
                .map(context::addressOf)
                .filter(Objects::nonNull)
                .forEach(all::add);
        return all;
    }

    SortedMap<String, Long> metrics() {
        SortedMap<String, Long> values = new TreeMap<>(counters.values());
        gauges.forEach((name, gauge) -> values.put(name, gauge.getAsLong()));
        LogStats stats = log.stats();
        values.put("muster_log_appends_total", stats.entries());
        values.put("muster_log_bytes_total", stats.bytes());
        values.put("muster_log_syncs_total", stats.forces());
        values.put("muster_log_segments", stats.segments());
        values.put("muster_log_segments_gone_total", stats.segmentsGone());
        values.put("muster_log_reads_total", stats.entriesRead());
        values.put("muster_inflight_bytes", admission.bytes());
        values.put("muster_queue_length", (long) admission.calls());
        values.put("muster_overload_refused_total", admission.refused());
        values.put("muster_groups_active", (long) groups().size());
        groups().forEach((name, unit) -> add(values, name, unit));
        return values;
    }

    private void add(SortedMap<String, Long> values, String name, LocalGroup unit) {
        String label = "{group=\"" + name + "\"}";
        var status = unit.driver().snapshot().status();
        long leads = view.leadingTerm(unit.driver().snapshot(), environment.nanoTime()) > 0 ? 1 : 0;
        values.put("muster_raft_term" + label, status.term());
        values.put("muster_raft_is_leader" + label, leads);
        values.put("muster_raft_commit_index" + label, status.commit());
        values.put("muster_raft_applied_index" + label, unit.state().applied());
        values.put("muster_raft_durable_index" + label, status.durable());
        values.put("muster_raft_last_index" + label, status.last());
        values.put("muster_snapshot_index" + label, status.snapshot());
        values.put("muster_raft_voters" + label, (long)
                status.membership().electorate().voters().size());
        values.put("muster_sessions_active" + label, (long) unit.state().sessions());
        values.put("muster_commands_deduplicated_total" + label, unit.state().duplicates());
    }
}
