package io.muster.node.peer;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Holds the labels that this node and its peers announce, and tracks which nodes have changed theirs. Thread-safe. */
public final class MemberLabels {
    private final long self;
    private final Map<Long, Set<String>> labels = new ConcurrentHashMap<>();
    private final Set<Long> changed = ConcurrentHashMap.newKeySet();

    MemberLabels(long self, List<String> configured) {
        this.self = self;
        labels.put(self, ordered(configured));
    }

    /**
     * Copies labels into a set that keeps their order, so that the bytes of a handshake do not depend on hash codes.
     */
    private static Set<String> ordered(List<String> labels) {
        return Collections.unmodifiableSet(new LinkedHashSet<>(labels));
    }

    /**
     * Returns the labels that a node has announced about itself. The set is empty for a peer that has not connected
     * yet.
     */
    public Set<String> of(long key) {
        return labels.getOrDefault(key, Set.of());
    }

    /** Returns the labels that this node announces to its peers. */
    public Set<String> own() {
        return of(self);
    }

    /** Replaces the labels that this node announces to its peers. */
    public void setOwn(List<String> next) {
        put(self, next);
    }

    /** Records the labels that a peer has reported. */
    public void reported(long peer, List<String> next) {
        if (peer != self) {
            put(peer, next);
        }
    }

    private void put(long key, List<String> next) {
        Set<String> current = ordered(next);
        Set<String> before = labels.put(key, current);
        if (before != null && !before.equals(current)) {
            changed.add(key);
        }
    }

    void forget(long peer) {
        labels.remove(peer);
    }

    /**
     * Returns the keys of the nodes whose labels have changed since the previous call of this method. Labels are
     * strings that each node announces about itself to its peers.
     */
    public Set<Long> takeChanged() {
        if (changed.isEmpty()) {
            return Set.of();
        }
        Set<Long> taken = new TreeSet<>(changed);
        changed.removeAll(taken);
        return Collections.unmodifiableSet(taken);
    }
}
