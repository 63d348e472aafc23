package io.muster.service.internal.problems;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which problems one node posts to its webhook. A problem is posted only after it has lasted for some time, and
 * is posted as solved only after it has been absent as long. A restart or an election therefore raises no alert. Not
 * thread-safe.
 */
public final class ProblemChanges {
    /** The most problems of one kind that are tracked. It limits the posts if their causes keep changing. */
    private static final int TRACKED_PER_KIND = 100;

    /** How soon failed work is posted again when there is more of it. */
    private static final Duration REPOST_AFTER = Duration.ofMinutes(5);

    private final String node;
    private final long lastingNanos;
    private final Map<List<String>, Tracked> tracked = new LinkedHashMap<>();

    /** A problem that has begun, or has been solved. */
    public record Change(Problem problem, boolean solved) {}

    private record Tracked(
            Problem problem, long firstSeen, long lastSeen, boolean posted, long toldCount, long toldAt) {}

    /**
     * Creates the tracker for a node. {@code lasting} is how long a problem must be present or absent before it is
     * posted.
     */
    public ProblemChanges(String node, Duration lasting) {
        this.node = node;
        this.lastingNanos = lasting.toNanos();
    }

    /**
     * Returns the changes to post, given the cluster's problems at the monotonic time {@code now}. An {@code expected}
     * problem is delayed until it has lasted longer than a restart.
     */
    public List<Change> update(ProblemMonitor.View view, long now, Predicate<Problem> expected) {
        List<Change> changes = new ArrayList<>();
        for (Problem problem : view.problems()) {
            if (!tracked.containsKey(problem.identity()) && trackedOfKind(problem) >= TRACKED_PER_KIND) {
                continue;
            }
            Tracked known = tracked.getOrDefault(problem.identity(), new Tracked(problem, now, now, false, 0, now));
            boolean grown = !problem.critical()
                    && problem.count() > known.toldCount()
                    && now - known.toldAt() >= REPOST_AFTER.toNanos();
            boolean due = (!known.posted() || grown)
                    && now - known.firstSeen() >= lastingNanos
                    && isPoster(problem, view.posters())
                    && (now - known.firstSeen() >= PlannedStops.RESTART.toNanos() || !expected.test(problem));
            if (due) {
                changes.add(new Change(problem.withoutExample(), false));
            }
            tracked.put(
                    problem.identity(),
                    new Tracked(
                            problem.withoutExample(),
                            known.firstSeen(),
                            now,
                            known.posted() || due,
                            due ? problem.count() : Math.min(problem.count(), known.toldCount()),
                            due ? now : known.toldAt()));
        }
        tracked.values().removeIf(known -> {
            boolean solved =
                    known.posted() && now - known.lastSeen() >= lastingNanos && isVisible(known.problem(), view);
            if (solved) {
                changes.add(new Change(known.problem(), true));
            }
            return solved || (!known.posted() && known.lastSeen() != now);
        });
        return changes;
    }

    private long trackedOfKind(Problem problem) {
        return tracked.values().stream()
                .filter(known -> known.problem().kind().equals(problem.kind()))
                .count();
    }

    /** Marks the problems of a view as not yet posted, because the webhook's receiver may have missed them. */
    public void repost(ProblemMonitor.View view) {
        view.problems()
                .forEach(problem -> tracked.computeIfPresent(
                        problem.identity(),
                        (_, known) -> new Tracked(
                                known.problem(), known.firstSeen(), known.lastSeen(), false, 0, known.toldAt())));
    }

    /**
     * Returns whether this node posts a problem. Each node with a webhook posts its own problems. The one with the
     * lowest id also posts those of the cluster and of nodes without a webhook.
     */
    private boolean isPoster(Problem problem, Set<String> posters) {
        return node.equals(posters.contains(problem.node()) ? problem.node() : Collections.min(posters));
    }

    /**
     * Returns whether a problem would be in the view if it still existed. It may be missing without being solved if its
     * node is absent, or if its kind lists only a sample of the causes.
     */
    private static boolean isVisible(Problem problem, ProblemMonitor.View view) {
        return view.problems().stream()
                .noneMatch(other -> (other.is(ProblemKind.NODE_ABSENT)
                                && other.node().equals(problem.node()))
                        || (other.kind().equals(problem.kind()) && other.cause().equals(Problem.OTHER_CAUSES)));
    }
}
