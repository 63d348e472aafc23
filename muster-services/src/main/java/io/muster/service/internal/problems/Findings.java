package io.muster.service.internal.problems;

import io.muster.MusterException;
import io.muster.service.internal.Driver;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the problems that one node finds. A <em>scope</em> is a part of the cluster that several nodes can examine,
 * such as a shard. The cluster's list of problems takes each scope from only one node.
 */
public final class Findings {
    /** The most problems of one kind in a scope, and in the list. */
    static final int KIND_MAX = 20;

    private final String node;
    private final boolean causes;
    private final List<Scope> scopes = new ArrayList<>();

    /** The problems in a scope, which may be none. */
    public record Scope(String name, List<Problem> problems) {}

    Findings(String node, boolean causes) {
        this.node = node;
        this.causes = causes;
    }

    /** Returns whether sources should read failures to find their causes. If false, only counts are needed. */
    public boolean wantsCauses() {
        return causes;
    }

    /** Adds what this node sees in a scope. If its replica cannot be read, another node may supply the scope. */
    public void add(String scope, Supplier<List<Problem>> problems) {
        addIfHeld(scope, () -> Optional.of(problems.get()));
    }

    /**
     * Like {@link #add}, but adds nothing if {@code problems} returns empty, as for a shard without a replica on this
     * node.
     */
    public void addIfHeld(String scope, Supplier<Optional<List<Problem>>> problems) {
        try {
            problems.get().ifPresent(found -> scopes.add(new Scope(scope, Problem.merged(found.stream(), KIND_MAX))));
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> scope + " was not examined: " + e.getMessage());
        }
    }

    /** Adds problems that only this node sees. */
    public void addOwn(String scope, Supplier<List<Problem>> problems) {
        add(scope + " on " + node, problems);
    }

    /** Returns the sampled problems, plus one that counts the unexamined rest of {@code total}, if any. */
    public static List<Problem> sampled(ProblemKind kind, String subject, long total, List<Problem> sample) {
        long rest = total - sample.stream().mapToLong(Problem::count).sum();
        return rest <= 0
                ? sample
                : Stream.concat(sample.stream(), Stream.of(kind.inCluster(subject, Problem.OTHER_CAUSES, rest, "")))
                        .toList();
    }

    List<Scope> scopes() {
        return List.copyOf(scopes);
    }
}
