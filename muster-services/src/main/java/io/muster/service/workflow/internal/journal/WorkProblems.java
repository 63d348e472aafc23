package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.internal.problems.WorkCounts;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.LossTable;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the failed and parked executions in this node's shards. It counts all, and reads only the latest. */
public final class WorkProblems implements ProblemSource {
    /** The most failures read from one shard. The workflow types share this number, so that none hides another. */
    private static final int SAMPLE = 100;

    /** How long a shard's sample is reused while its numbers of failures do not change. */
    private static final Duration REUSE = Duration.ofSeconds(30);

    private final PartClient<JournalState, JournalCommand, JournalReply> client;
    private final List<ShardId> shards;
    private final Map<ShardId, Sample> samples = new ConcurrentHashMap<>();

    private record Sample(List<WorkflowSearch.Count> counts, List<Problem> problems, long expires) {}

    /** Creates the source of problems for the given shards. */
    public WorkProblems(PartClient<JournalState, JournalCommand, JournalReply> client, List<ShardId> shards) {
        this.client = client;
        this.shards = shards;
    }

    @Override
    public void findProblems(Findings findings) {
        for (ShardId shard : shards) {
            findings.addIfHeld(
                    "executions in " + shard.name(),
                    () -> client.peek(shard, JournalQueries.COUNTS, true)
                            .map(counts ->
                                    find(shard, withoutRejections(shard, counts.counts()), findings.wantsCauses())));
            findings.addIfHeld(
                    "losses in " + shard.name(),
                    () -> client.peek(shard, JournalQueries.LOSSES, true)
                            .map(losses -> losses.rows().entrySet().stream()
                                    .map(row -> problem(row.getKey(), row.getValue()))
                                    .toList()));
        }
    }

    private List<WorkflowSearch.Count> withoutRejections(ShardId shard, List<WorkflowSearch.Count> all) {
        if (all.stream().noneMatch(count -> count.state() == WorkflowState.FAILED)) {
            return all;
        }
        return client.peek(shard, JournalQueries.FAILURE_COUNTS, true)
                .or(() ->
                        Optional.ofNullable(client.read(shard, Consistency.LOCAL, JournalQueries.FAILURE_COUNTS, true)))
                .map(failures -> Stream.concat(
                                all.stream().filter(count -> count.state() != WorkflowState.FAILED),
                                failures.counts().stream())
                        .toList())
                .orElse(all);
    }

    /** Returns whether an execution has ended with a rejection, which is no problem. Its shard may be remote. */
    public boolean isRejection(WorkflowInfo info) {
        ShardId shard = client.layout().locate(ShardId.DEFAULT_GROUP, info.type(), info.key());
        return Boolean.TRUE.equals(client.read(shard, Consistency.LINEARIZABLE, JournalQueries.REJECTED, keyOf(info)));
    }

    /** Removes the listed losses that a search selects. Filters other than type and state select none. */
    public WorkflowSearch.Progress dismissLosses(WorkflowSearch search, boolean dryRun) {
        boolean selects = search.attributes().isEmpty() && search.since() == null && search.before() == null;
        int count = 0;
        for (ShardId shard : shards) {
            if (selects) {
                List<LossTable.Key> keys = Objects.requireNonNull(
                                client.read(shard, Consistency.LINEARIZABLE, JournalQueries.LOSSES, true))
                        .rows()
                        .keySet()
                        .stream()
                        .filter(key -> selects(search, key))
                        .toList();
                if (!dryRun && !keys.isEmpty()) {
                    client.call(shard, new JournalCommand.Dismiss(keys), client.options());
                }
                count += keys.size();
            }
        }
        return new WorkflowSearch.Progress(count, dryRun ? 0 : count, 0, List.of(), "");
    }

    private static boolean selects(WorkflowSearch search, LossTable.Key loss) {
        WorkflowState state = loss.kind() == LossTable.Kind.DROPPED ? WorkflowState.FAILED : WorkflowState.CANCELLED;
        return (search.type() == null || search.type().equals(loss.run().type()))
                && (search.state() == null || search.state() == state);
    }

    private Problem problem(LossTable.Key key, LossTable.Row row) {
        String example = key.run().key() + " at "
                + Instant.ofEpochMilli(
                        row.time() - LogClock.of(client.node().host()).lead() / 1000 * 1000);
        return key.kind() == LossTable.Kind.DROPPED
                ? ProblemKind.FAILURE_DROPPED.inCluster(
                        key.run().type(), "a failed execution was removed without a repair", row.count(), example)
                : ProblemKind.COMPENSATION_SKIPPED.inCluster(
                        key.run().type(), "a cancellation has not compensated all steps", row.count(), example);
    }

    private List<Problem> find(ShardId shard, List<WorkflowSearch.Count> counts, boolean causes) {
        List<WorkflowSearch.Count> smallestFirst = counts.stream()
                .filter(count -> count.state() == WorkflowState.FAILED || count.state() == WorkflowState.PARKED)
                .sorted(Comparator.comparingLong(WorkflowSearch.Count::count))
                .toList();
        if (!causes) {
            return read(shard, smallestFirst, 0);
        }
        Host host = client.node().host();
        Sample known = samples.get(shard);
        if (known == null
                || !known.counts().equals(smallestFirst)
                || !Waits.left(host, known.expires()).isPositive()) {
            known = new Sample(smallestFirst, read(shard, smallestFirst, SAMPLE), Waits.deadline(host, REUSE));
            samples.put(shard, known);
        }
        return known.problems();
    }

    private List<Problem> read(ShardId shard, List<WorkflowSearch.Count> smallestFirst, int limit) {
        List<Problem> found = new ArrayList<>();
        int left = limit;
        for (int i = 0; i < smallestFirst.size(); i++) {
            WorkflowSearch.Count count = smallestFirst.get(i);
            ProblemKind kind =
                    count.state() == WorkflowState.FAILED ? ProblemKind.FAILED_WORK : ProblemKind.PARKED_WORK;
            List<Problem> sample = latest(shard, count, Math.ceilDiv(left, smallestFirst.size() - i)).stream()
                    .map(info -> kind.inCluster(
                            info.type(),
                            causeOf(
                                    info,
                                    client.peek(shard, JournalQueries.COPY, keyOf(info))
                                            .orElse(null)),
                            1,
                            info.failure()))
                    .toList();
            left -= sample.size();
            found.addAll(Findings.sampled(kind, count.type(), count.count(), sample));
        }
        return found;
    }

    /** Returns the cause of an execution's failure as the list of problems shows it. Its shard may be remote. */
    public String causeOf(WorkflowInfo info) {
        ShardId shard = client.layout().locate(ShardId.DEFAULT_GROUP, info.type(), info.key());
        return causeOf(info, client.read(shard, Consistency.LOCAL, JournalQueries.COPY, keyOf(info)));
    }

    /** Returns the cause to show. The failure text lacks the root cause, so that is taken from the stored fault. */
    private static String causeOf(WorkflowInfo info, JournalTables.@Nullable Copy copy) {
        Fault fault = copy == null ? null : copy.execution().fault();
        Fault root = fault == null ? null : fault.cause();
        while (root != null && root.cause() != null) {
            root = root.cause();
        }
        return root == null ? Causes.of(info.failure()) : Causes.of(info.failure(), root.type());
    }

    private static RunKey keyOf(WorkflowInfo info) {
        return new RunKey(info.type(), info.key());
    }

    private List<WorkflowInfo> latest(ShardId shard, WorkflowSearch.Count of, int limit) {
        if (limit == 0) {
            return List.of();
        }
        WorkflowSearch search =
                WorkflowSearch.ALL.withType(of.type()).withState(of.state()).withLimit(limit);
        return client
                .peek(
                        shard,
                        of.state() == WorkflowState.FAILED ? JournalQueries.FAILURES : JournalQueries.SEARCH,
                        search)
                .stream()
                .flatMap(page -> page.infos().stream())
                .limit(limit)
                .toList();
    }

    /** Counts the executions of all shards. It needs no quorum. */
    public WorkCounts counts() {
        return shards.stream()
                .flatMap(shard -> withoutRejections(
                        shard,
                        Objects.requireNonNull(client.read(shard, Consistency.LOCAL, JournalQueries.COUNTS, true))
                                .counts())
                        .stream())
                .map(each -> switch (each.state()) {
                    case WAITING -> new WorkCounts(each.count(), 0, 0);
                    case RUNNING -> new WorkCounts(0, each.count(), 0);
                    case FAILED, PARKED -> new WorkCounts(0, 0, each.count());
                    default -> WorkCounts.NONE;
                })
                .reduce(WorkCounts.NONE, WorkCounts::plus);
    }
}
