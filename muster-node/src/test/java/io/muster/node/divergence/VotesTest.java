package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks {@link Dispute} and {@link Majorities} against the table of votes in the package comment. */
class VotesTest {
    private static final Membership MEMBERS = Membership.ofVoters(1, 2, 3);

    /** The votes use only the default methods. */
    private static final class State implements ComparedState {
        @Override
        public CommandHandler handler() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Payload members() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long lastIndex() {
            throw new UnsupportedOperationException();
        }
    }

    /** The first of the three voters. */
    private static final class Voter {
        private final Dispute dispute;
        private final Majorities majorities;
        private final boolean large;
        private long index;

        Voter(boolean large) {
            ReplicaBuilds builds = ReplicaBuilds.none();
            Rollout rollout = new Rollout(builds, new State(), 1);
            rollout.onReport(2, true, List.of());
            rollout.onReport(3, true, List.of());
            this.dispute = new Dispute(builds, new State(), rollout, 1);
            this.majorities = new Majorities(dispute, () -> MEMBERS);
            this.large = large;
        }

        String vote(List<String> checkpoints) {
            index++;
            Checkpoint own = parse(checkpoints.getFirst());
            Map<Long, Checkpoint> differing = new TreeMap<>();
            for (int peer = 2; peer <= 3 && !checkpoints.get(peer - 1).equals("silent"); peer++) {
                Checkpoint theirs = parse(checkpoints.get(peer - 1));
                dispute.onCompared(peer, own, theirs);
                dispute.judge(MEMBERS, large);
                if (own.resultsDiffer(theirs) || own.stateDiffers(theirs)) {
                    differing.put((long) peer, theirs);
                }
            }
            if (majorities.at(own, differing, large).isEmpty()) {
                return dispute.isOpen() ? "disputed" : "trusted";
            }
            assertTrue(dispute.isOpen(), "an outvoted state must not be copied");
            return "outvoted";
        }

        private Checkpoint parse(String cell) {
            Long digest = cell.endsWith("?") ? null : Long.valueOf(cell.substring(1));
            return new Checkpoint(index, index - 1, cell.charAt(0), digest, null, null);
        }
    }

    @Test
    void everyVoteHasTheDocumentedVerdict() throws IOException {
        List<List<String>> table = PackageTables.read("Own");
        for (List<String> row : table.subList(1, table.size())) {
            assertEquals(
                    row.subList(3, 5), List.of(new Voter(false).vote(row), new Voter(true).vote(row)), row::toString);
        }
    }

    @Test
    void aDisputeEndsOnlyWhenAMajorityAgreesWithTheState() {
        Voter voter = new Voter(false);
        assertEquals("disputed", voter.vote(List.of("a1", "b2", "silent")));
        assertEquals("disputed", voter.vote(List.of("c?", "c?", "c?")));
        assertEquals("trusted", voter.vote(List.of("d4", "d5", "d4")));
    }
}
