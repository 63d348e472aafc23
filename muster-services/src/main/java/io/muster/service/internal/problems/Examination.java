package io.muster.service.internal.problems;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Polls the sources of problems on a separate thread, one round at a time, so that callers wait only up to a deadline.
 * However many callers there are, rounds run for at most a tenth of the elapsed time. Thread-safe.
 */
final class Examination {
    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final Duration REUSE_MIN = Duration.ofMillis(500);
    private static final Duration REUSE_MAX = Duration.ofSeconds(30);
    private static final Duration OVERDUE = Duration.ofSeconds(5);

    private final Host host;
    private final String node;
    private final List<ProblemSource> sources;
    private CompletableFuture<Boolean> round = CompletableFuture.completedFuture(true);
    private List<Findings.Scope> last = List.of();
    private long reusedUntil;

    Examination(Host host, String node, List<ProblemSource> sources) {
        this.host = host;
        this.node = node;
        this.sources = sources;
        this.reusedUntil = host.nanoTime() - OVERDUE.toNanos();
    }

    /** Returns the latest findings. If they are out of date, a warning says so. */
    List<Findings.Scope> result() {
        boolean done = Waits.doneUninterruptibly(host, begin(), WAIT);
        synchronized (this) {
            if (done || host.nanoTime() - reusedUntil < OVERDUE.toNanos()) {
                return last;
            }
            Problem late = ProblemKind.NODE_WARNING.onNode(
                    node, "services", "it has not finished examining its services, so this list may be out of date");
            return Stream.concat(last.stream(), Stream.of(new Findings.Scope("examination on " + node, List.of(late))))
                    .toList();
        }
    }

    private synchronized CompletableFuture<Boolean> begin() {
        if (round.isDone() && host.nanoTime() - reusedUntil >= 0) {
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            host.system().start("muster-problems", () -> {
                try {
                    examine();
                } finally {
                    next.complete(true);
                }
            });
            round = next;
        }
        return round;
    }

    private void examine() {
        long began = host.nanoTime();
        Findings findings = new Findings(node, true);
        sources.forEach(source -> source.findProblems(findings));
        Duration pause = Duration.ofNanos(9 * (host.nanoTime() - began));
        synchronized (this) {
            last = findings.scopes();
            reusedUntil = Waits.deadline(host, Waits.max(REUSE_MIN, Waits.min(pause, REUSE_MAX)));
        }
    }
}
