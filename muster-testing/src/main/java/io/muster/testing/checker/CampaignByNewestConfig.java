package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;

/**
 * E8: nobody campaigns that knows of no vote of its own: its newest configuration is that of its newest snapshot or a
 * later one, and gives it a vote, or is not known to be committed. Who loses its vote may be the only one whose log
 * lets anybody win until then (thesis, section 4.2.2).
 */
final class CampaignByNewestConfig extends Checker {
    @Override
    public String id() {
        return "E8";
    }

    @Override
    public void turned(NodeView node) {
        boolean campaigns = node.status().term() > node.before().term()
                && node.journal().issuedState().votedFor() == node.key();
        boolean votes = node.before().membership().electorate().contains(node.key())
                || node.before().membershipIndex() > node.before().commit();
        if (campaigns && (!votes || node.before().last() < node.before().snapshot())) {
            throw new InvariantViolation(id(), node.name() + " campaigns by " + node.before());
        }
    }
}
