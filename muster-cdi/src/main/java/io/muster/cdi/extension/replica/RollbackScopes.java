package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the beans that a {@link Rollback} restores together. A rollback replaces objects by copies, so it must cover
 * the beans that a write can change and those that may hold the same objects. Thread-safe.
 */
final class RollbackScopes {
    private final List<ReplicatedBean<?>> beans;
    private final Function<ReplicatedBean<?>, List<ReplicatedBean<?>>> injected;
    private final Map<ReplicatedBean<?>, Set<ReplicatedBean<?>>> scopes = new ConcurrentHashMap<>();
    private final Map<ReplicatedBean<?>, MutableTypes> types = new ConcurrentHashMap<>();

    /**
     * Creates the scopes of all beans. Only beans of one group can inject each other.
     *
     * @param injected returns the replicated beans that are injected into a bean
     */
    RollbackScopes(List<ReplicatedBean<?>> beans, Function<ReplicatedBean<?>, List<ReplicatedBean<?>>> injected) {
        this.beans = beans;
        this.injected = injected;
    }

    /** Returns a bean and all beans that it injects, directly or transitively. */
    Set<ReplicatedBean<?>> changedBy(ReplicatedBean<?> bean) {
        Set<ReplicatedBean<?>> scope = new LinkedHashSet<>(List.of(bean));
        grow(scope, other -> scope.stream().anyMatch(member -> injects(member, other)));
        return scope;
    }

    /** Returns the beans that a write of this bean can change, and those that may hold the same objects. */
    Set<ReplicatedBean<?>> withHolders(ReplicatedBean<?> bean) {
        return scopes.computeIfAbsent(bean, this::find);
    }

    private Set<ReplicatedBean<?>> find(ReplicatedBean<?> bean) {
        Set<ReplicatedBean<?>> scope = changedBy(bean);
        // Two beans can also share an object through a third bean that injects both.
        Set<ReplicatedBean<?>> connected = new LinkedHashSet<>(scope);
        grow(
                connected,
                other -> connected.stream().anyMatch(member -> injects(member, other) || injects(other, member)));
        grow(scope, other -> connected.contains(other) && mayShare(other, scope));
        return scope;
    }

    /** Adds the beans that satisfy {@code belongs} to a set, and repeats until the set stops growing. */
    private void grow(Set<ReplicatedBean<?>> set, Predicate<ReplicatedBean<?>> belongs) {
        boolean grown = true;
        while (grown) {
            grown = set.addAll(beans.stream()
                    .filter(other -> !set.contains(other) && belongs.test(other))
                    .toList());
        }
    }

    private boolean injects(ReplicatedBean<?> bean, ReplicatedBean<?> other) {
        return injected.apply(bean).contains(other);
    }

    private boolean mayShare(ReplicatedBean<?> holder, Collection<ReplicatedBean<?>> scope) {
        return scope.stream().anyMatch(member -> types(holder).mayShareWith(types(member)));
    }

    private MutableTypes types(ReplicatedBean<?> bean) {
        return types.computeIfAbsent(bean, MutableTypes::new);
    }
}
