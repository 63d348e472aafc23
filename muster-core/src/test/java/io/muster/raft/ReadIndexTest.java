package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReadIndexTest {
    @Test
    void aReadWaitsUntilTheLeaderHasCommittedAnEntryOfItsOwnTerm() {
        // RD1: etcd issue 12680
        Probe leader = Probe.fresh(1).lead(2);
        List<Effect> asked = leader.step(new Input.ReadAsked(5, false));
        assertTrue(only(asked, Effect.AnswerRead.class).isEmpty());
        List<Effect> committed = leader.receive(leader.ack(2, 1));
        Message.Heartbeat round = messages(committed, Message.Heartbeat.class).getFirst();
        List<Effect> confirmed = leader.receive(leader.beatReply(2, round, 1));
        assertEquals(List.of(new Effect.AnswerRead(5, 1)), only(confirmed, Effect.AnswerRead.class));
    }

    @Test
    void aReadIsNotConfirmedByAnEarlierHeartbeatRound() {
        // RD2: etcd issue 20418
        Probe leader = Probe.fresh(1).lead(2);
        leader.receive(leader.ack(2, 1));
        Message.Heartbeat before = messages(leader.tick(Probe.TIMING.heartbeatTicks()), Message.Heartbeat.class)
                .getFirst();
        Message.Heartbeat after = messages(leader.step(new Input.ReadAsked(5, false)), Message.Heartbeat.class)
                .getFirst();
        assertTrue(only(leader.receive(leader.beatReply(2, before, 1)), Effect.AnswerRead.class)
                .isEmpty());
        assertFalse(only(leader.receive(leader.beatReply(2, after, 1)), Effect.AnswerRead.class)
                .isEmpty());
    }

    @Test
    void aPendingReadIsRefusedWhenTheLeadershipEnds() {
        Probe leader = Probe.fresh(1).lead(2);
        leader.receive(leader.ack(2, 1));
        leader.step(new Input.ReadAsked(5, false));
        List<Effect> effects = leader.receive(new Message.Heartbeat(GROUP, 3, 1, 9, 1, 0, 0, false, false));
        assertEquals(5, only(effects, Effect.RefuseRead.class).getFirst().read());
    }

    @Test
    void aFollowerRequestsTheReadIndexFromItsLeader() {
        Probe follower = new Probe(1, Probe.log(4, 0), 1, 2, 3);
        assertEquals(
                List.of(new Effect.RefuseRead(5, new Refusal.NotLeader(0))),
                follower.step(new Input.ReadAsked(5, false)));
        follower.receive(new Message.Heartbeat(GROUP, 2, 1, 4, 1, 0, 0, false, false));
        assertEquals(
                List.of(new Effect.Send(new Message.ReadIndex(GROUP, 1, 2, 4, 6, false))),
                follower.step(new Input.ReadAsked(6, false)));
        assertEquals(
                List.of(new Effect.AnswerRead(6, 17)),
                follower.receive(new Message.ReadIndexReply(GROUP, 2, 1, 4, 6, true, 17)));
    }

    @Test
    void aFollowerServesNoReadWithAReadIndexFromAnEarlierTerm() {
        // RD5: tikv issue 6340
        Probe follower = new Probe(1, Probe.log(4, 0), 1, 2, 3);
        List<Effect> effects = follower.receive(new Message.ReadIndexReply(GROUP, 2, 1, 3, 6, true, 17));
        assertTrue(only(effects, Effect.AnswerRead.class).isEmpty());
    }

    @Test
    void aSoleVoterAnswersALinearizableReadWithoutAHeartbeatRound() {
        Probe single = new Probe(1, Restored.empty(), 1);
        single.tick(30);
        single.sync();
        single.sync();
        assertEquals(
                List.of(new Effect.AnswerRead(5, 1)),
                only(single.step(new Input.ReadAsked(5, false)), Effect.AnswerRead.class));
    }

    @Test
    void aLeaderAppendsNoLogEntriesForLinearizableReads() {
        Probe leader = Probe.fresh(1).lead(2);
        leader.receive(leader.ack(2, 1));
        for (int i = 0; i < 1_000; i++) {
            List<Effect> asked = leader.step(new Input.ReadAsked(i, false));
            leader.receive(
                    leader.beatReply(2, messages(asked, Message.Heartbeat.class).getFirst(), 1));
        }
        assertEquals(1, leader.replica.status().commit());
        assertEquals(1, leader.replica.status().last());
    }

    @Test
    void frequentReadsAskOnlyAQuorumAndTheNextTickAsksAll() {
        Probe leader = Probe.fresh(1).lead(2);
        leader.receive(leader.ack(2, 1));
        for (int read = 1; read <= 4; read++) {
            List<Message.Heartbeat> all =
                    messages(leader.step(new Input.ReadAsked(read, false)), Message.Heartbeat.class);
            assertEquals(2, all.size());
            leader.receive(leader.beatReply(3, all.getFirst(), 1));
            leader.receive(leader.beatReply(2, all.getFirst(), 1));
        }
        List<Message.Heartbeat> few = messages(leader.step(new Input.ReadAsked(5, false)), Message.Heartbeat.class);
        assertEquals(List.of(3L), few.stream().map(Message.Heartbeat::to).toList());
        // Node 3 has failed.
        List<Message.Heartbeat> again = messages(leader.tick(1), Message.Heartbeat.class);
        assertEquals(2, again.size());
        assertEquals(
                List.of(new Effect.AnswerRead(5, 1)),
                only(leader.receive(leader.beatReply(2, again.getFirst(), 1)), Effect.AnswerRead.class));
    }

    @Test
    void frequentReadsOfAFollowerAskOnlyThatFollower() {
        Probe leader = Probe.fresh(1).lead(2);
        leader.receive(leader.ack(2, 1));
        long term = leader.replica.status().term();
        for (int read = 1; read <= 4; read++) {
            assertEquals(
                    2,
                    messages(
                                    leader.receive(new Message.ReadIndex(GROUP, 3, 1, term, read, false)),
                                    Message.Heartbeat.class)
                            .size());
        }
        List<Effect> asked = leader.receive(new Message.ReadIndex(GROUP, 3, 1, term, 5, false));
        List<Message.Heartbeat> few = messages(asked, Message.Heartbeat.class);
        assertEquals(List.of(3L), few.stream().map(Message.Heartbeat::to).toList());
        assertEquals(List.of(), messages(asked, Message.ReadIndexReply.class));
        assertEquals(
                5,
                messages(leader.receive(leader.beatReply(3, few.getFirst(), 1)), Message.ReadIndexReply.class)
                        .size());
    }
}
