package io.muster.node.peer;

import io.muster.duty.ConfinedTo;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The keys of the clients that are connected to this member. The transport bounds their number. */
@ConfinedTo("loop")
public final class ConnectedClients {
    private final Set<Long> keys = new LinkedHashSet<>();
    private final Set<Long> arrivals = new LinkedHashSet<>();
    private volatile int count;

    /** Records that a client has connected or disconnected. */
    public void changed(long key, boolean connected) {
        if (connected) {
            keys.add(key);
            arrivals.add(key);
        } else {
            keys.remove(key);
            arrivals.remove(key);
        }
        count = keys.size();
    }

    public boolean contains(long key) {
        return count > 0 && keys.contains(key);
    }

    /** Returns the number of clients. Thread-safe. */
    public int count() {
        return count;
    }

    /** Returns a copy of the keys. */
    public List<Long> all() {
        return List.copyOf(keys);
    }

    /**
     * Returns the keys of all clients if {@code all} is true, otherwise of those that connected since the last call.
     */
    public List<Long> take(boolean all) {
        List<Long> taken = new ArrayList<>(all ? keys : arrivals);
        arrivals.clear();
        return taken;
    }
}
