package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Membership;
import io.muster.raft.Write;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Checks S17: the effective configuration is the last one in the log, or else that of the snapshot. It is rolled back
 * when its entry is truncated, and at most one configuration is uncommitted.
 */
final class ConfigInForce extends Checker {
    /** A configuration and its log index. */
    private record Placed(long index, Membership membership) {}

    private final CommittedLog committed;
    private final PerNode<Deque<Placed>> logs = new PerNode<>(ArrayDeque::new);

    ConfigInForce(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    public String id() {
        return "S17";
    }

    @Override
    public void started(NodeView node) {
        logs.reset(node)
                .addLast(new Placed(
                        node.status().membershipIndex(), node.status().membership()));
    }

    @Override
    public void writing(NodeView node, Write write) {
        Deque<Placed> log = logs.of(node);
        switch (write) {
            case Write.Append append -> {
                for (int i = 0; i < append.entries().size(); i++) {
                    Entry entry = append.entries().get(i);
                    if (entry.kind() == EntryKind.CONFIG) {
                        log.addLast(new Placed(entry.index(), Membership.decode(entry.payload())));
                    }
                }
            }
            case Write.TruncateSuffix cut -> {
                while (!log.isEmpty() && log.getLast().index >= cut.from()) {
                    log.removeLast();
                }
            }
            case Write.CompactPrefix compact -> {
                if (node.journal().issued().termAt(compact.base().index())
                        != compact.base().term()) {
                    // A snapshot replaced the log. S19 checks its membership.
                    log.clear();
                }
            }
            case Write.SaveHardState _ -> {}
        }
    }

    @Override
    public void stepped(NodeView node) {
        Deque<Placed> log = logs.of(node);
        long index = node.status().membershipIndex();
        Membership members = node.status().membership();
        if (index > node.journal().issued().last()) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " uses configuration " + new Placed(index, members)
                            + ", which its log does not hold");
        }
        Placed last = log.peekLast();
        boolean same = last != null && last.index == index && last.membership.equals(members);
        // If a recovered configuration was truncated, this checker never saw the one before it.
        boolean seen = last != null;
        if (seen && !same) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " uses configuration " + new Placed(index, members) + ", but the last in its log is "
                            + last);
        }
        if (!seen) {
            log.clear();
            log.addLast(new Placed(index, members));
        }
        if (index > node.status().commit() && node.led()) {
            demandOneChange(node, log);
        }
    }

    /**
     * Replaces this checker's copy of the node's newest configuration with the equal object that the replica holds. The
     * two are compared after every input, and comparing an object with itself is fast.
     */
    @Override
    public void wrote(NodeView node) {
        Deque<Placed> log = logs.of(node);
        log.removeLast();
        log.addLast(new Placed(node.status().membershipIndex(), node.status().membership()));
    }

    /**
     * Checks that a leader's log has at most one uncommitted configuration entry. A new leader may not yet know which
     * entries are committed, so the check uses the highest commit index of any node.
     */
    private void demandOneChange(NodeView node, Deque<Placed> log) {
        long known = Math.max(node.status().commit(), committed.last().index());
        int open = 0;
        for (Placed each : log) {
            open += each.index > known ? 1 : 0;
        }
        if (open > 1) {
            throw new InvariantViolation(id(), node.name() + " leads with " + open + " uncommitted configurations");
        }
    }
}
