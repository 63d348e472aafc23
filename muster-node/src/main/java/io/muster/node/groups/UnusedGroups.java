package io.muster.node.groups;

import io.muster.duty.ConfinedTo;
import io.muster.log.LogStore;
import io.muster.node.storage.Generation;
import io.muster.node.storage.LogTask;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Shares among the members which stored groups their build lacks, and has not retired.
 *
 * <p>Such a group does not follow changes of the membership. When its name returns, a majority of new or wiped members
 * would begin it empty, and an old log would then overwrite their writes. Each member therefore stores the group's term
 * without any entry. It is then no initial voter, and waits for a leader that has the log.
 */
@ConfinedTo("loop")
public final class UnusedGroups {
    /** The terms must fit into a handshake beside the commands. */
    private static final int GROUPS_MAX = 32;

    private final NodeAccess node;
    private final LogStore log;
    private final Set<Integer> known;
    private final Map<Integer, Long> terms = new TreeMap<>();

    /** Finds the groups that are stored, but not among those that run. Must run before the log thread starts. */
    public UnusedGroups(NodeAccess node, LogStore log, Collection<Integer> running) {
        this.node = node;
        this.log = log;
        this.known = new HashSet<>(running);
        for (int group : log.groups()) {
            Restored found = log.restored(group);
            boolean exists = Generation.isEstablished(found.terms().lastIndex()) || Generation.isHeldElsewhere(found);
            if (known.add(group) && group >= 0 && exists && terms.size() < GROUPS_MAX) {
                terms.put(group, found.hardState().term());
            }
        }
    }

    /** Returns the terms of the unused groups by id. */
    public Map<Integer, Long> terms() {
        return terms;
    }

    /** Stores the terms of a member's unused groups of which this node knows nothing. */
    public void onReported(Map<Integer, Long> theirs) {
        theirs.forEach((group, term) -> {
            if (group >= 0 && !known.contains(group) && terms.size() < GROUPS_MAX && store(group, term)) {
                known.add(group);
                terms.put(group, term);
            }
        });
    }

    private boolean store(int group, long term) {
        List<Write> writes = List.of(new Write.SaveHardState(group, 0, new HardState(term, 0, 0)));
        return node.loop().log().offer(new LogTask.Change(() -> log.write(writes), () -> {}));
    }
}
