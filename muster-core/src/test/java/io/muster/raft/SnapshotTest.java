package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.entry;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    /** After this many snapshots the log is compacted even if a follower still needs it. */
    private static final int KEPT = 17;

    private static final Payload MEMBERS = Membership.ofVoters(1, 2, 3).encode();

    private static SnapshotMark mark(long index, long term) {
        return new SnapshotMark(new EntryId(index, term), MEMBERS);
    }

    /** Returns a leader of term 1 that has committed and applied its no-op entry and four commands. */
    private static Probe leader() {
        Probe leader = Probe.fresh(1).lead(2);
        leader.step(Probe.propose(1, 2, 3, 4));
        leader.sync();
        leader.receive(leader.ack(2, 5));
        leader.step(new Input.Applied(5));
        return leader;
    }

    private static List<Effect> offered(Probe follower, long index, long term) {
        return follower.receive(new Message.SnapshotOffer(GROUP, 2, 1, 3, 7, mark(index, term)));
    }

    @Test
    void takingASnapshotCompactsTheLogButKeepsTheRequestedNumberOfEntries() {
        Probe leader = leader();
        List<Effect> effects = leader.step(new Input.SnapshotTaken(mark(5, 1), 2));
        assertEquals(
                new EntryId(3, 1),
                only(effects, Write.CompactPrefix.class).getFirst().base());
        assertEquals(5, leader.replica.status().snapshot());
        assertEquals(List.of(), leader.step(new Input.SnapshotTaken(mark(4, 1), 0)), "an old one changes nothing");
        List<Effect> less = leader.step(new Input.SnapshotTaken(mark(5, 1), 0));
        assertEquals(
                new EntryId(5, 1),
                only(less, Write.CompactPrefix.class).getFirst().base());
    }

    @Test
    void aFollowerThatNeedsCompactedEntriesGetsASnapshotOfferAndThenTheLaterEntries() {
        Probe leader = leader();
        leader.step(new Input.SnapshotTaken(mark(5, 1), 0));
        Message.SnapshotOffer offer =
                messages(heartbeatReplied(leader), Message.SnapshotOffer.class).getFirst();
        assertEquals(new EntryId(5, 1), offer.mark().last());
        assertEquals(
                1,
                messages(heartbeatReplied(leader), Message.SnapshotOffer.class).size(),
                "it may be lost");
        leader.step(Probe.propose(5));
        Message.Append append =
                messages(leader.receive(leader.ack(3, 5)), Message.Append.class).getFirst();
        assertEquals(new EntryId(5, 1), append.prev());
        assertEquals(6, append.entries().getFirst().index());
    }

    private static List<Effect> heartbeatReplied(Probe leader) {
        Message.Heartbeat beat = messages(leader.tick(10), Message.Heartbeat.class).stream()
                .filter(each -> each.to() == 3 && each.round() != Message.Heartbeat.NO_ROUND)
                .findFirst()
                .orElseThrow();
        return leader.receive(leader.beatReply(3, beat, 0));
    }

    /** Guards against: a follower under load fetches one snapshot after another. */
    @Test
    void compactionIsDeferredForALimitedTimeDuringASnapshotFetch() {
        Probe leader = leader();
        leader.step(new Input.SnapshotTaken(mark(3, 1), 0));
        assertEquals(
                1,
                messages(heartbeatReplied(leader), Message.SnapshotOffer.class).size());
        for (int i = 1; i < KEPT; i++) {
            assertEquals(
                    List.of(), only(leader.step(new Input.SnapshotTaken(mark(5, 1), 0)), Write.CompactPrefix.class));
        }
        Write.CompactPrefix gone = only(leader.step(new Input.SnapshotTaken(mark(5, 1), 0)), Write.CompactPrefix.class)
                .getFirst();
        assertEquals(new EntryId(5, 1), gone.base());
    }

    /** Guards against: the leader fails when it probes at a compacted index, whose term is unknown. */
    @Test
    void aLeaderAsksAStalledFollowerWhetherItHasTheLastCompactedEntry() {
        Probe leader = leader();
        leader.receive(leader.ack(3, 1));
        Message.Heartbeat beat = messages(leader.tick(10), Message.Heartbeat.class).stream()
                .filter(each -> each.to() == 3 && each.round() != Message.Heartbeat.NO_ROUND)
                .findFirst()
                .orElseThrow();
        leader.step(Probe.propose(5));
        leader.sync();
        leader.receive(leader.ack(2, 6));
        leader.step(new Input.Applied(6));
        leader.step(new Input.SnapshotTaken(mark(6, 1), 0));
        leader.receive(leader.beatReply(3, beat, 5));
        Message.Append asked = messages(leader.receive(leader.beatReply(3, beat, 5)), Message.Append.class)
                .getFirst();
        assertEquals(new EntryId(6, 1), asked.prev());
        assertTrue(asked.entries().isEmpty());
    }

    /** The entries directly followed the base of the log when the fetch was issued. */
    @Test
    void aSnapshotIsOfferedIfEntriesAreCompactedWhileBeingReadForAFollower() {
        Probe leader = new Probe(1, Probe.log(1, 0, 1, 1, 1), 1, 2, 3).lead(2);
        leader.receive(leader.ack(2, 4));
        Message.AppendReply lacks = new Message.AppendReply(GROUP, 3, 1, 2, 9, false, 3, EntryId.ZERO);
        Effect.Fetch fetch = only(leader.receive(lacks), Effect.Fetch.class).stream()
                .filter(each -> each.reader() == 3)
                .findFirst()
                .orElseThrow();
        assertEquals(1, fetch.from());
        leader.step(new Input.Fetched(0, List.of(entry(1, 1), entry(2, 1), entry(3, 1))));
        leader.step(new Input.Applied(4));
        leader.step(new Input.SnapshotTaken(mark(4, 2), 3));
        List<Effect> effects = leader.step(new Input.Fetched(3, List.of(entry(1, 1))));
        assertEquals(1, messages(effects, Message.SnapshotOffer.class).size());
        assertNull(leader.replica.halted());
    }

    @Test
    void aFollowerDoesNotDownloadAnOfferedSnapshotThatItsLogAlreadyCovers() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2), 1, 2, 3);
        List<Effect> held = offered(follower, 3, 2);
        assertTrue(only(held, Effect.FetchSnapshot.class).isEmpty());
        assertEquals(3, follower.replica.status().commit(), "the offer says that it is committed");
        Message.AppendReply reply = messages(Probe.concat(held, follower.sync()), Message.AppendReply.class)
                .getFirst();
        assertTrue(reply.accepted());
        assertEquals(3, reply.match());
        List<Effect> lacking = offered(follower, 9, 3);
        assertEquals(List.of(new Effect.FetchSnapshot(2, mark(9, 3))), only(lacking, Effect.FetchSnapshot.class));
        assertTrue(messages(lacking, Message.AppendReply.class).isEmpty());
    }

    @Test
    void aFollowerAcknowledgesADownloadedSnapshotOnlyOnceItsInstallationIsDurable() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2), 1, 2, 3);
        offered(follower, 9, 3);
        List<Effect> installed = follower.step(new Input.SnapshotFetched(mark(9, 3)));
        assertEquals(
                new EntryId(9, 3),
                only(installed, Write.CompactPrefix.class).getFirst().base());
        assertEquals(List.of(new Effect.Restore(mark(9, 3))), only(installed, Effect.Restore.class));
        assertTrue(messages(offered(follower, 9, 3), Message.AppendReply.class).isEmpty(), "not durable yet");
        assertEquals(
                9,
                messages(follower.sync(), Message.AppendReply.class).getFirst().match());
        follower.step(new Input.Applied(9));
        Message.Append next = new Message.Append(GROUP, 2, 1, 3, 8, new EntryId(9, 3), 10, List.of(entry(10, 3)));
        follower.receive(next);
        assertEquals(List.of(new Effect.Apply(List.of(entry(10, 3)))), only(follower.sync(), Effect.Apply.class));
    }

    /** Guards against: the next message that reports the snapshot's term is rejected as invalid. */
    @Test
    void aFollowerAdoptsTheHigherTermOfASnapshotThatItDownloaded() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2), 1, 2, 3);
        offered(follower, 9, 3);
        List<Effect> installed = follower.step(new Input.SnapshotFetched(mark(12, 5)));
        assertEquals(5, follower.replica.status().term());
        assertEquals(
                5, only(installed, Write.SaveHardState.class).getFirst().state().term());
        assertTrue(messages(follower.sync(), Message.AppendReply.class).isEmpty(), "who leads term 5 is not known");
    }

    /** Guards against: a candidate keeps campaigning after a snapshot has made it a learner. */
    @Test
    void aCandidateBecomesALearnerAfterInstallingASnapshotInWhichItIsNoVoter() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2), 1, 2, 3);
        offered(follower, 9, 3);
        follower.tick(1000);
        assertEquals(Role.CANDIDATE, follower.replica.status().role());
        follower.step(new Input.SnapshotFetched(
                new SnapshotMark(new EntryId(9, 3), Membership.ofVoters(2, 3).encode())));
        assertEquals(Role.LEARNER, follower.replica.status().role());
        follower.tick(1000);
        assertEquals(Role.LEARNER, follower.replica.status().role());
    }

    /** The store keeps only the newest snapshot, so an older one could not be served. */
    @Test
    void aLeaderOffersFollowersADownloadedSnapshotIfItIsNewerThanTheOneItTook() {
        Probe leader = leader();
        leader.step(new Input.SnapshotTaken(mark(3, 1), 0));
        leader.step(new Input.SnapshotFetched(mark(5, 1)));
        Message.SnapshotOffer offer =
                messages(heartbeatReplied(leader), Message.SnapshotOffer.class).getFirst();
        assertEquals(new EntryId(5, 1), offer.mark().last());
    }

    /** The follower has installed a snapshot with entries of a later leader. */
    @Test
    void aLeaderStepsDownIfAFollowerAcknowledgesAnIndexBeyondTheLeadersLog() {
        Probe leader = leader();
        leader.receive(leader.ack(3, 100));
        assertNotEquals(Role.LEADER, leader.replica.status().role());
    }

    /** Covers mutant MU50. */
    @Test
    void aFollowerIgnoresAReceivedSnapshotBelowItsCommitIndex() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2), 1, 2, 3);
        offered(follower, 3, 2);
        assertEquals(List.of(), follower.step(new Input.SnapshotFetched(mark(2, 1))));
        assertEquals(3, follower.replica.status().last());
    }

    /** An acknowledgement would wrongly tell the leader that the logs match. */
    @Test
    void aSnapshotThatContradictsCommittedEntriesIsNotAcknowledged() {
        Probe follower = Probe.fresh(1);
        follower.receive(new Message.Append(GROUP, 2, 1, 3, 8, EntryId.ZERO, 2, List.of(entry(1, 1), entry(2, 1))));
        follower.sync();
        assertTrue(messages(offered(follower, 2, 2), Message.AppendReply.class).isEmpty());
        assertNotNull(follower.replica.halted());
    }

    /** The log was compacted past the snapshot during the fetch (mutant MU50). */
    @Test
    void aFollowerIgnoresAReceivedSnapshotOlderThanItsOwn() {
        Probe follower = Probe.fresh(1);
        List<Entry> entries = List.of(entry(1, 1), entry(2, 1), entry(3, 2));
        follower.receive(new Message.Append(GROUP, 2, 1, 3, 8, EntryId.ZERO, 3, entries));
        follower.sync();
        follower.step(new Input.Applied(3));
        follower.step(new Input.SnapshotTaken(mark(3, 2), 0));
        assertEquals(List.of(), follower.step(new Input.SnapshotFetched(mark(2, 1))));
        assertEquals(3, follower.replica.status().commit());
    }

    /** The leader relies on the entries acknowledged after the snapshot (mutant MU51). */
    @Test
    void entriesAfterAFetchedSnapshotAreKeptIfTheLogMatches() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2, 2), 1, 2, 3);
        assertTrue(only(follower.step(new Input.SnapshotFetched(mark(3, 2))), Effect.Restore.class)
                .isEmpty());
        assertEquals(4, follower.replica.status().last());
        assertEquals(3, follower.replica.status().commit());
    }

    /** The node crashed after the snapshot became durable and before the log recorded it. */
    @Test
    void aRestartCompletesAnInterruptedSnapshotInstallation() {
        Probe follower = new Probe(1, Probe.log(2, 0, 1, 1, 2).with(mark(9, 2)), 1, 2, 3);
        assertEquals(9, follower.replica.status().commit());
        assertEquals(9, follower.replica.status().last());
        assertNull(follower.replica.halted());
    }

    /** After a crash during installation, the configurations of the divergent log must be ignored (S17). */
    @Test
    void aRestartedNodeUsesTheSnapshotsMembershipIfItsLogConflictsWithTheSnapshot() {
        TermRuns runs = new TermRuns();
        runs.add(1, 1);
        runs.extendTo(4);
        Entry thrownAway =
                new Entry(4, 1, EntryKind.CONFIG, Membership.ofVoters(1, 2).encode());
        Restored found = new Restored(new HardState(2, 0, 0), runs, List.of(thrownAway));
        Probe follower = new Probe(1, found.with(mark(3, 2)), 1, 2, 3);
        assertEquals(Membership.decode(mark(3, 2).members()), follower.replica.members());
        assertEquals(3, follower.replica.status().last());
    }

    /** A custom log store lost its data, but the snapshots survived. */
    @Test
    void aNodeRestartedWithASnapshotButNoLogAdoptsTheTermOfTheSnapshot() {
        Probe follower = new Probe(1, Restored.empty().with(mark(9, 4)), 1, 2, 3);
        assertEquals(4, follower.replica.status().term());
        assertEquals(9, follower.replica.status().commit());
        follower.sync();
        Message.Append next = new Message.Append(GROUP, 2, 1, 4, 8, new EntryId(9, 4), 10, List.of(entry(10, 4)));
        follower.receive(next);
        assertEquals(
                10,
                messages(follower.sync(), Message.AppendReply.class).getFirst().match());
        assertNull(follower.replica.halted());
    }

    @Test
    void aReplicaRefusesToStartFromACompactedLogWithoutASnapshot() {
        TermRuns runs = new TermRuns();
        runs.startAt(new EntryId(7, 1));
        Restored gap = new Restored(new HardState(1, 0, 7), runs, List.of());
        assertThrows(InvariantViolation.class, () -> new Probe(1, gap, 1, 2, 3));
    }

    /** Entries below the base of the log are neither compared nor truncated. */
    @Test
    void aFollowerSkipsReceivedEntriesThatItHasCompactedAndAppendsTheRest() {
        Probe follower = Probe.fresh(1);
        List<Entry> first = List.of(entry(1, 1), entry(2, 1), entry(3, 2));
        follower.receive(new Message.Append(GROUP, 2, 1, 3, 8, EntryId.ZERO, 3, first));
        follower.sync();
        follower.step(new Input.Applied(3));
        follower.step(new Input.SnapshotTaken(mark(3, 2), 0));
        List<Entry> entries = List.of(entry(2, 1), entry(3, 2), entry(4, 3));
        follower.receive(new Message.Append(GROUP, 2, 1, 3, 9, new EntryId(1, 1), 4, entries));
        assertEquals(4, follower.replica.status().last());
        assertEquals(
                4,
                messages(follower.sync(), Message.AppendReply.class).getFirst().match());
    }

    @Test
    void anOfferedSnapshotCarriesTheMembershipAtItsIndexNotTheLatestOne() {
        Probe leader = leader();
        leader.step(new Input.MembershipAsked(
                1, List.of(new Membership.Change(4, Membership.Standing.LEARNER, Payload.EMPTY))));
        assertEquals(6, leader.replica.status().membershipIndex());
        leader.step(new Input.SnapshotTaken(mark(5, 1), 0));
        assertEquals(
                mark(5, 1),
                messages(heartbeatReplied(leader), Message.SnapshotOffer.class)
                        .getFirst()
                        .mark());
    }
}
