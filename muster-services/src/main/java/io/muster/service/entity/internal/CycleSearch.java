package io.muster.service.entity.internal;

import io.muster.service.entity.internal.NestedRequest.Standing;
import io.muster.service.entity.internal.NestedRequest.Wait;
import io.muster.service.entity.internal.inbox.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether an entity's wait for another entity must fail to end a deadlock. Each wait runs its own search. All
 * searches rank the waits of a deadlock in the same way, so only one wait fails.
 */
final class CycleSearch {
    private static final int WAITS_MAX = 10_000;

    private static final Comparator<Wait> ORDER =
            Comparator.comparing(Wait::from).thenComparing(Wait::id);

    private final Wait own;
    private final Function<NestedRequest.Call, Standing> probe;
    private final Map<Wait, Standing> seen = new LinkedHashMap<>();

    /** A deadlock. {@code path} leads from the entity whose wait must fail back to that entity. */
    record Cycle(List<Address> path, boolean withdrawable) {}

    private CycleSearch(Wait own, Function<NestedRequest.Call, Standing> probe) {
        this.own = own;
        this.probe = probe;
    }

    /**
     * Returns the deadlock that {@code own} must end by failing, or empty if there is none or another wait must fail.
     */
    static Optional<Cycle> find(Wait own, Function<NestedRequest.Call, Standing> probe) {
        CycleSearch search = new CycleSearch(own, probe);
        return search.explore() ? search.cycle().filter(_ -> search.unchanged()) : Optional.empty();
    }

    /**
     * Collects all waits that block {@code own}, directly or indirectly. Returns false if one of them can proceed, or
     * should fail in preference to {@code own}.
     */
    private boolean explore() {
        ArrayDeque<Wait> open = new ArrayDeque<>(List.of(own));
        for (Wait wait = open.poll(); wait != null; wait = open.poll()) {
            if (seen.containsKey(wait)) {
                continue;
            }
            Standing standing = probe.apply(wait.call());
            seen.put(wait, standing);
            if (standing.behind().isEmpty() || ranksFirst(wait, standing) || seen.size() > WAITS_MAX) {
                return false;
            }
            standing.behind().stream().filter(next -> !seen.containsKey(next)).forEach(open::add);
        }
        return true;
    }

    /**
     * Returns whether {@code other} should fail in preference to {@code own}. A call that can be withdrawn is
     * preferred, because its failure leaves no effect behind.
     */
    private boolean ranksFirst(Wait other, Standing standing) {
        return standing.withdrawable() == standing(own).withdrawable()
                ? ORDER.compare(other, own) < 0
                : standing.withdrawable();
    }

    private Standing standing(Wait wait) {
        return Objects.requireNonNull(seen.get(wait));
    }

    /**
     * Returns a cycle if all collected waits lead back to {@code own}. Otherwise {@code own} only waits behind a
     * deadlock of others, and the result is empty.
     */
    private Optional<Cycle> cycle() {
        Map<Wait, List<Wait>> heldUp = new HashMap<>();
        seen.forEach((wait, standing) -> standing.behind()
                .forEach(holder ->
                        heldUp.computeIfAbsent(holder, _ -> new ArrayList<>()).add(wait)));
        Map<Wait, Wait> towardsOwn = new HashMap<>();
        ArrayDeque<Wait> open = new ArrayDeque<>(List.of(own));
        for (Wait holder = open.poll(); holder != null; holder = open.poll()) {
            for (Wait wait : heldUp.getOrDefault(holder, List.of())) {
                if (towardsOwn.putIfAbsent(wait, holder) == null) {
                    open.add(wait);
                }
            }
        }
        if (towardsOwn.size() < seen.size()) {
            return Optional.empty();
        }
        List<Address> path = new ArrayList<>(List.of(own.from()));
        Wait wait = own;
        do {
            wait = Objects.requireNonNull(towardsOwn.get(wait));
            path.add(wait.from());
        } while (!wait.equals(own));
        return Optional.of(new Cycle(path, standing(own).withdrawable()));
    }

    /**
     * Probes all waits again, and returns whether the answers are the same. The first answers date from different
     * moments. Only waits that are seen in both rounds are known to have existed at the same time.
     */
    private boolean unchanged() {
        return seen.entrySet().stream()
                .allMatch(entry -> probe.apply(entry.getKey().call()).equals(entry.getValue()));
    }
}
