package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;

/**
 * Checks E8: a node campaigns only if it may be a voter. Its newest configuration must be no older than that of its
 * newest snapshot, and must either make it a voter or not be known as committed. Until a demotion commits, the demoted
 * node may be the only one whose log can win an election (Raft thesis, section 4.2.2).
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
            throw new InvariantViolation(
                    id(), node.name() + " campaigns although it is not eligible: " + node.before());
        }
    }
}
