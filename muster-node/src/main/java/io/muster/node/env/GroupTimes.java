package io.muster.node.env;

import io.muster.apply.NodeClock;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups of the application whose log time is far ahead of the clock. Their code relies on a time that does not
 * decrease, so only an operator may set it back. Thread-safe.
 */
public final class GroupTimes {
    /** The most groups that are tracked. Deleted groups are never reported again, so the table starts over then. */
    private static final int GROUPS_MAX = 100_000;

    private final Map<String, Ahead> groups = new ConcurrentHashMap<>();

    private record Ahead(long logMillis, boolean accepted) {}

    /** Compares the log time of a group with the time of day. */
    public void follow(String group, long logMillis, long timeOfDay) {
        if (groups.size() > GROUPS_MAX) {
            groups.clear();
        }
        if (logMillis - timeOfDay > NodeClock.WRONG_MILLIS) {
            groups.merge(group, new Ahead(logMillis, false), (old, next) -> old.logMillis == logMillis ? old : next);
        } else {
            groups.remove(group);
        }
    }

    /** Returns whether an operator has allowed the next write of a group to set back this log time. */
    public boolean maySetBack(String group, long logMillis) {
        Ahead known = groups.get(group);
        return known != null && known.accepted && known.logMillis == logMillis;
    }

    void accept() {
        groups.replaceAll((group, known) -> new Ahead(known.logMillis, true));
    }

    Map<String, Long> unaccepted() {
        Map<String, Long> found = new TreeMap<>();
        groups.forEach((group, known) -> {
            if (!known.accepted) {
                found.put(group, known.logMillis);
            }
        });
        return found;
    }
}
