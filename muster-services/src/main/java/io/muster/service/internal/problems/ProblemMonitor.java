package io.muster.service.internal.problems;

import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.Requests;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The problems of a cluster, as one node sees them. It examines its own replicas and asks the members that it reaches,
 * so it needs no quorum. It does nothing while nobody asks. Thread-safe.
 */
public final class ProblemMonitor {
    /** Asks a node with the management API for the status of a group. Every Muster version serves it. */
    public static final Question<String, ClusterStatus> STATUS =
            new Question<>("muster.management.status", Body.TEXT, Body.json(ClusterStatus.class));

    /** Asks a member for its findings, except for the scopes that the question lists, one on each line. */
    private static final Question<String, Report> FINDINGS =
            new Question<>("muster.problems", Body.TEXT, Body.json(Report.class));

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SCRAPE = Duration.ofMillis(500);

    private final MusterNode node;
    private final boolean posts;
    private final NodeProblems status;
    private final List<ProblemSource> sources;
    private final Examination examination;
    private volatile @Nullable Counts counts;

    /** One member's findings. {@code posts} is true if that member has a webhook. */
    public record Report(boolean posts, List<Findings.Scope> scopes) {}

    /** All problems, and the members with a webhook that have contributed. */
    public record View(List<Problem> problems, Set<String> posters) {}

    private record Counts(Map<String, Long> byKind, long expires) {}

    /**
     * Creates the monitor, answers other members, and adds the metrics.
     *
     * @param posts whether this node has a webhook
     * @param unready returns why the services are not ready
     */
    public static ProblemMonitor start(
            MusterNode node, boolean posts, Supplier<Optional<String>> unready, List<ProblemSource> sources) {
        ProblemMonitor monitor = new ProblemMonitor(node, posts, new NodeProblems(node, unready), sources);
        monitor.add(ClockProblems.start(node));
        monitor.add(new LimitProblems(node));
        // The series must exist before the first failure, or Prometheus sees no increase.
        NewFailures.counter(node).add(0);
        node.listen(monitor.status::hear);
        FINDINGS.serve(node.requests(), task -> node.host().start("muster-problems", task), monitor::answer);
        for (ProblemKind kind : ProblemKind.values()) {
            node.telemetry().gauge("muster_problems{kind=\"" + kind.label() + "\"}", () -> monitor.count(kind));
        }
        return monitor;
    }

    private ProblemMonitor(MusterNode node, boolean posts, NodeProblems status, List<ProblemSource> sources) {
        this.node = node;
        this.posts = posts;
        this.status = status;
        this.sources = new CopyOnWriteArrayList<>(sources);
        this.examination = new Examination(node.host(), node.id(), this.sources);
    }

    /** Adds a source that starts later than the services. */
    public void add(ProblemSource source) {
        sources.add(source);
    }

    /** Returns the problems of the cluster within three seconds. */
    public View view() {
        List<ClusterStatus> groups = status.groups();
        Map<String, List<Problem>> byScope = new LinkedHashMap<>();
        byScope.put("members", status.ofCluster(groups));
        own(groups).forEach(scope -> byScope.put(scope.name(), scope.problems()));
        String known = String.join("\n", byScope.keySet());
        long deadline = Waits.deadline(node.host(), TIMEOUT);
        Map<String, CompletableFuture<Report>> reports = new TreeMap<>();
        NodeProblems.peers(groups).values().stream()
                .filter(member -> !NodeProblems.isAbsent(member))
                .forEach(member -> reports.put(
                        member.id(), ask(member.id(), known, groups.getFirst().group())));
        Set<String> posters = new TreeSet<>(posts ? Set.of(node.id()) : Set.of());
        reports.forEach((member, asked) -> {
            boolean answered = Waits.doneUninterruptibly(node.host(), asked, Waits.left(node.host(), deadline))
                    && !asked.isCompletedExceptionally();
            Report report = answered
                    ? asked.join()
                    : only(
                            member,
                            List.of(ProblemKind.NODE_UNREADY.onNode(
                                    member, "", "it has not told its status within " + TIMEOUT.toSeconds() + " s")));
            report.scopes().forEach(scope -> byScope.putIfAbsent(scope.name(), scope.problems()));
            if (report.posts()) {
                posters.add(member);
            }
        });
        return new View(Problem.merged(byScope.values().stream().flatMap(List::stream), Findings.KIND_MAX), posters);
    }

    private List<Findings.Scope> own(List<ClusterStatus> groups) {
        Findings findings = new Findings(node.id(), true);
        findings.addOwn("status", () -> status.own(groups));
        return Stream.concat(findings.scopes().stream(), examination.result().stream())
                .toList();
    }

    /** Answers another node with this node's findings, except for the scopes that {@code question} lists as known. */
    private Report answer(String question) {
        Set<String> known = Set.copyOf(question.lines().toList());
        List<Findings.Scope> scopes = own(status.groups()).stream()
                .filter(scope -> !known.contains(scope.name()))
                .toList();
        // Drops scopes until the report fits; other replicas can supply them. The node's status is first and small.
        while (FINDINGS.response().encode(new Report(posts, scopes)).length > Requests.BODY_BYTES_MAX) {
            scopes = scopes.subList(0, scopes.size() / 2);
        }
        return new Report(posts, scopes);
    }

    /**
     * Asks a member for its report. For a member that does not serve {@link #FINDINGS}, the report is derived from
     * its status. For one that runs neither services nor the management API, it is empty.
     */
    private CompletableFuture<Report> ask(String member, String known, String group) {
        return FINDINGS.ask(node.requests(), member, known, TIMEOUT)
                .later()
                .thenCompose(reply -> reply instanceof Reply.NotServed<Report>
                        ? STATUS.ask(node.requests(), member, group, TIMEOUT)
                                .later()
                                .thenApply(told -> only(
                                        member,
                                        NodeProblems.of(told.answer().stream().toList())))
                        : CompletableFuture.completedFuture(reply.orThrow()));
    }

    private static Report only(String member, List<Problem> problems) {
        return new Report(false, List.of(new Findings.Scope("status on " + member, problems)));
    }

    /**
     * Returns the value of the gauge for one kind. The counts of all kinds are cached briefly, because one scrape reads
     * them all. Counting reads no failures and asks no other member.
     */
    private long count(ProblemKind kind) {
        Counts known = counts;
        if (known == null || !Waits.left(node.host(), known.expires()).isPositive()) {
            List<ClusterStatus> groups = status.groups();
            Findings findings = new Findings(node.id(), false);
            findings.add("members", () -> status.ofCluster(groups));
            findings.addOwn("status", () -> status.own(groups));
            sources.forEach(source -> source.findProblems(findings));
            Map<String, Long> byKind = new HashMap<>();
            findings.scopes()
                    .forEach(scope ->
                            scope.problems().forEach(each -> byKind.merge(each.kind(), each.count(), Long::sum)));
            known = new Counts(byKind, Waits.deadline(node.host(), SCRAPE));
            counts = known;
        }
        return known.byKind().getOrDefault(kind.label(), 0L);
    }
}
