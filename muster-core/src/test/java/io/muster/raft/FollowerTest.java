package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.entry;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerTest {
    private static Message.Append append(long term, EntryId prev, long commit, Entry... entries) {
        return new Message.Append(GROUP, 2, 1, term, 11, prev, commit, List.of(entries));
    }

    @Test
    void aFollowerAcknowledgesOnlyDurableEntries() {
        Probe follower = Probe.fresh(1);
        List<Effect> stored = follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1), entry(2, 1)));
        assertTrue(messages(stored, Message.AppendReply.class).isEmpty());
        assertEquals(2, only(stored, Write.Append.class).getFirst().entries().size());
        assertEquals(
                List.of(new Effect.Send(new Message.AppendReply(GROUP, 1, 2, 1, 11, true, 2, EntryId.ZERO))),
                follower.sync());
    }

    @Test
    void aFollowerAcknowledgesADuplicateAppendOnlyOnceItsEntriesAreDurable() {
        Probe follower = Probe.fresh(1);
        follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1)));
        List<Effect> repeated = follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1)));
        assertTrue(repeated.isEmpty(), "nothing to store, but not durable yet either");
        assertEquals(1, messages(follower.sync(), Message.AppendReply.class).size(), "one acknowledgement a force");
    }

    @Test
    void aFollowerRejectsEntriesFromAStaleLeader() {
        Probe follower = new Probe(1, Probe.log(3, 0, 1, 1), 1, 2, 3);
        List<Effect> effects = follower.receive(append(2, new EntryId(2, 1), 3, entry(3, 2)));
        assertTrue(only(effects, Write.Append.class).isEmpty(), "nothing is stored");
        assertEquals(2, follower.replica.status().last());
        Message.AppendReply reply = messages(effects, Message.AppendReply.class).getFirst();
        assertEquals(new Message.AppendReply(GROUP, 1, 2, 3, 11, false, 0, EntryId.ZERO), reply, "tells the term");
    }

    @Test
    void aFollowerRejectsAnAppendThatWouldLeaveAGapAndReportsWhereItsLogEnds() {
        Probe follower = new Probe(1, Probe.log(1, 0, 1, 1), 1, 2, 3);
        Message.AppendReply reply = messages(
                        follower.receive(append(1, new EntryId(9, 1), 0, entry(10, 1))), Message.AppendReply.class)
                .getFirst();
        assertEquals(new Message.AppendReply(GROUP, 1, 2, 1, 11, false, 9, new EntryId(2, 1)), reply);
    }

    @Test
    void anAppendRejectionNamesTheLastEntryThatCouldMatchTheLeadersLog() {
        Probe follower = new Probe(1, Probe.log(4, 0, 1, 1, 2, 2, 2), 1, 2, 3);
        Message.AppendReply reply = messages(
                        follower.receive(append(4, new EntryId(5, 1), 0)), Message.AppendReply.class)
                .getFirst();
        assertEquals(new EntryId(2, 1), reply.hint());
    }

    @Test
    void aFollowerReplacesALogSuffixThatConflictsWithTheLeadersLog() {
        Probe follower = new Probe(1, Probe.log(3, 0, 1, 1, 2), 1, 2, 3);
        List<Effect> effects = follower.receive(append(3, new EntryId(1, 1), 0, entry(2, 3), entry(3, 3)));
        assertEquals(2, only(effects, Write.TruncateSuffix.class).getFirst().from());
        assertEquals(
                List.of(entry(2, 3), entry(3, 3)),
                only(effects, Write.Append.class).getFirst().entries());
        assertEquals(1, follower.replica.status().durable());
        follower.sync();
        assertEquals(3, follower.replica.status().durable());
    }

    /** A removed node rejoins and replays the log up to a configuration in which it was the only voter. */
    @Test
    void theSoleVoterOfAnOutdatedConfigurationDoesNotElectItself() {
        Probe follower = new Probe(1, Probe.log(3, 0, 1, 1, 2), 1);
        follower.receive(append(4, new EntryId(3, 2), 9));
        follower.tick(10_000);
        assertEquals(Role.FOLLOWER, follower.replica.status().role());
        assertEquals(4, follower.replica.status().term());
        Probe alone = new Probe(1, Probe.log(3, 0, 1, 1, 2), 1);
        alone.tick(10_000);
        alone.sync();
        assertEquals(Role.LEADER, alone.replica.status().role());
    }

    /** A rejoining node must not elect itself after a restart either, before it has heard from a leader. */
    @Test
    void soleVoterDoesNotLeadWhileItIsKnownToHaveLostItsData() {
        Probe alone = new Probe(1, Probe.log(3, 0, 1, 1, 2), 1);
        alone.step(new Input.Disowned(true));
        alone.tick(10_000);
        alone.sync();
        assertEquals(Role.FOLLOWER, alone.replica.status().role());
        alone.step(new Input.Disowned(false));
        alone.tick(20_000);
        assertEquals(Role.CANDIDATE, alone.replica.status().role());
        alone.step(new Input.Disowned(true));
        alone.sync();
        assertEquals(Role.FOLLOWER, alone.replica.status().role());
        alone.step(new Input.Disowned(false));
        alone.tick(30_000);
        alone.sync();
        assertEquals(Role.LEADER, alone.replica.status().role());
        alone.step(new Input.Disowned(true));
        assertEquals(Role.FOLLOWER, alone.replica.status().role());
    }

    @Test
    void anAppendOfEntriesThatAFollowerAlreadyHasDoesNotTruncateItsLog() {
        Probe follower = new Probe(1, Probe.log(1, 0, 1, 1, 1), 1, 2, 3);
        List<Effect> effects = follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1), entry(2, 1)));
        assertTrue(only(effects, Write.class).isEmpty());
        assertEquals(3, follower.replica.status().last());
        assertEquals(2, messages(effects, Message.AppendReply.class).getFirst().match(), "not its own last index");
    }

    @Test
    void aFollowerCommitsOnlyEntriesKnownToMatchTheCurrentLeadersLog() {
        // MU14: min(leader commit, own last index) commits a divergent entry
        Probe follower = new Probe(1, Probe.log(3, 0, 1, 1, 2), 1, 2, 3);
        follower.receive(append(3, new EntryId(1, 1), 3));
        assertEquals(1, follower.replica.status().commit());
        follower.receive(new Message.Heartbeat(GROUP, 2, 1, 3, 1, 3, 0, false, false));
        assertEquals(1, follower.replica.status().commit());
    }

    @Test
    void aFollowerAppliesOnlyEntriesThatAreCommittedAndOnItsOwnDisk() {
        Probe follower = Probe.fresh(1);
        follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1), entry(2, 1)));
        List<Effect> committed = follower.receive(append(1, new EntryId(2, 1), 2));
        assertTrue(only(committed, Effect.Apply.class).isEmpty());
        assertEquals(
                List.of(entry(1, 1), entry(2, 1)),
                only(follower.sync(), Effect.Apply.class).getFirst().entries());
    }

    @Test
    void aFollowerDoesNotCountAnEntryAsDurableWhenOnlyTheEntryItReplacedWasSynced() {
        // etcd: append ABA race
        Probe follower = new Probe(1, Probe.log(1, 0, 1), 1, 2, 3);
        List<Effect> first = follower.receive(append(1, new EntryId(1, 1), 0, entry(2, 1)));
        long firstSequence = only(first, Write.Append.class).getFirst().sequence();
        follower.receive(new Message.Append(GROUP, 3, 1, 2, 5, new EntryId(1, 1), 0, List.of(entry(2, 2))));
        follower.step(new Input.Persisted(firstSequence));
        assertEquals(1, follower.replica.status().durable());
        Message.AppendReply reply =
                messages(follower.sync(), Message.AppendReply.class).getFirst();
        assertEquals(3, reply.to(), "the acknowledgement to the old leader is gone");
        assertEquals(2, follower.replica.status().durable());
    }

    @Test
    void aLateReportOfAnOlderDurableWriteDoesNotLowerTheDurableIndex() {
        Probe follower = Probe.fresh(1);
        follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1)));
        follower.receive(append(1, new EntryId(1, 1), 0, entry(2, 1)));
        follower.sync();
        assertTrue(follower.step(new Input.Persisted(2)).isEmpty());
        assertEquals(2, follower.replica.status().durable());
    }

    @Test
    void truncationOfCommittedEntriesHaltsTheReplica() {
        Probe follower = Probe.fresh(1);
        follower.receive(append(1, EntryId.ZERO, 1, entry(1, 1)));
        follower.sync();
        List<Effect> effects =
                follower.receive(new Message.Append(GROUP, 3, 1, 2, 1, EntryId.ZERO, 0, List.of(entry(1, 2))));
        assertTrue(effects.getFirst() instanceof Effect.Halt);
        assertNotNull(follower.replica.halted());
        assertTrue(follower.receive(append(9, EntryId.ZERO, 0)).isEmpty(), "a halted replica is silent");
    }

    @Test
    void aFollowerDoesNotReplyToAHeartbeatThatOnlyAnnouncesTheCommitIndex() {
        Probe follower = Probe.fresh(1);
        follower.receive(append(1, EntryId.ZERO, 0, entry(1, 1)));
        follower.sync();
        List<Effect> effects =
                follower.receive(new Message.Heartbeat(GROUP, 2, 1, 1, Message.Heartbeat.NO_ROUND, 1, 1, false, false));
        assertEquals(1, follower.replica.status().commit());
        assertEquals(List.of(), messages(effects, Message.class));
        Message stale = new Message.Heartbeat(GROUP, 2, 1, 0, Message.Heartbeat.NO_ROUND, 1, 1, false, false);
        assertEquals(
                1,
                messages(follower.receive(stale), Message.HeartbeatReply.class).size(),
                "it teaches the term");
    }

    @Test
    void aFollowerAnswersALeaderOfAnEarlierTermWithTheCurrentTerm() {
        Probe follower = new Probe(1, Probe.log(7, 0), 1, 2, 3);
        Message.HeartbeatReply reply = messages(
                        follower.receive(new Message.Heartbeat(GROUP, 2, 1, 3, 1, 0, 0, false, false)),
                        Message.HeartbeatReply.class)
                .getFirst();
        assertEquals(7, reply.term());
        assertEquals(0, reply.round(), "it answers no round: its receiver may count its own in term 7");
        Message.AppendReply refused = messages(
                        follower.receive(new Message.Append(GROUP, 2, 1, 3, 9, new EntryId(4, 3), 0, List.of())),
                        Message.AppendReply.class)
                .getFirst();
        assertEquals(7, refused.term());
        assertEquals(0, refused.match(), "it says nothing about entries");
    }

    @Test
    void aRestartedFollowerReadsOldEntriesFromStorageToApplyThem() {
        TermRuns runs = new TermRuns();
        runs.add(1, 1);
        runs.add(2, 1);
        Probe follower = new Probe(1, new Restored(new HardState(1, 0, 2), runs, List.of()), 1, 2, 3);
        assertEquals(0, follower.replica.status().applied());
        List<Effect> applied = follower.step(new Input.Fetched(0, List.of(entry(1, 1), entry(2, 1))));
        assertEquals(2, only(applied, Effect.Apply.class).getFirst().entries().size());
        follower.step(new Input.Applied(2));
        assertEquals(2, follower.replica.status().applied());
    }

    /** Returns the number of ticks between the loss of leader 3 and this voter's first vote request. */
    private static int ticksUntilCampaign(long self, int group) {
        Probe follower = new Probe(
                new ReplicaConfig(
                        self,
                        group,
                        Membership.ofVoters(1, 2, 3),
                        Probe.TIMING,
                        ReplicationLimits.DEFAULT,
                        self,
                        false),
                Restored.empty());
        follower.receive(new Message.Heartbeat(group, 3, self, 1, 1, 0, 0, false, false));
        follower.sync();
        follower.step(new Input.PeerUnreachable(3));
        for (int ticks = 1; ; ticks++) {
            if (!messages(follower.tick(1), Message.Vote.class).isEmpty()) {
                return ticks;
            }
        }
    }

    @Test
    void theFollowerThatStartsAnElectionFirstVariesFromGroupToGroup() {
        int first = 0;
        for (int group = 1; group <= 100; group++) {
            int one = ticksUntilCampaign(1, group);
            int two = ticksUntilCampaign(2, group);
            assertTrue(Math.abs(one - two) >= 3, one + " and " + two + " ticks in group " + group);
            assertTrue(Math.min(one, two) <= 4, "one follower campaigns at once");
            first += one < two ? 1 : 0;
        }
        assertTrue(first > 30 && first < 70, "1 is the first in " + first + " of 100 groups");
    }
}
