package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.NotReadyException;
import io.muster.apply.Envelope;
import io.muster.apply.UpgradedHandler;
import io.muster.apply.WorkSource;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.Packer;
import io.muster.node.fixture.PlainPorts;
import io.muster.node.peer.MemberInfo;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import io.muster.wire.HandshakeInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretRenewalTest {
    private final PlainPorts node = new PlainPorts(true);

    private boolean adds(long secretTerm, long directoryOfPeer, int bytes) {
        Membership members = Membership.of(List.of(new Membership.Member(
                2,
                Membership.Standing.VOTER,
                false,
                new MemberInfo("n2", "", directoryOfPeer, false, false).encode())));
        byte[] envelope = new byte[bytes];
        return new SecretRenewal(node, NodeEnvironment.REAL, () -> secretTerm, () -> 3, () -> members)
                        .addTo(envelope)
                        .length
                > bytes;
    }

    @Test
    void eachTermGetsOneSecret() {
        assertTrue(adds(0, 0, 40));
        assertTrue(adds(2, 9, 40));
        assertFalse(adds(3, 9, 40));
    }

    @Test
    void anOlderMemberPreventsTheFirstSecret() {
        node.meets(2, false);
        assertFalse(adds(0, 0, 40));
    }

    @Test
    void anAbsentMemberThatHasRunMayBeOlder() {
        assertFalse(adds(0, 9, 40));
    }

    @Test
    void aLaggingLeaderRemovesNoMarkWhileAMemberIsAbsent() {
        Membership members = Membership.of(List.of(new Membership.Member(
                2, Membership.Standing.VOTER, false, new MemberInfo("n2", "", 9, false, false).encode())));
        SecretRenewal lagging = new SecretRenewal(
                node, NodeEnvironment.REAL, () -> 2, () -> 3, () -> members, () -> false, () -> false, () -> false);
        assertEquals(40, lagging.addTo(new byte[40]).length);
        assertEquals("n2", lagging.memberWithoutWork());
        assertNull(new SecretRenewal(node, NodeEnvironment.REAL, () -> 2, () -> 3, () -> members).memberWithoutWork());
    }

    private static final class Starter implements CommandHandler, WorkSource {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return command;
        }

        @Override
        public boolean startsWork(byte[] command) {
            return command[0] == 1;
        }
    }

    @Test
    void onlyAWriteThatStartsWorkIsRefusedBesideAnOlderMember() {
        Membership members = Membership.ofVoters(1, 2);
        CommandCompatibility check = new CommandCompatibility(
                        node, new Starter(), new BulkCompatibility(node, () -> members, () -> true))
                .renewing(new SecretRenewal(node, NodeEnvironment.REAL, () -> 3, () -> 3, () -> members));
        CommandId id = new CommandId(1, 1);
        Payload starting = Payload.wrap(Envelope.command(id, 0, null, new byte[] {1}));
        assertNull(check.refusal(id, starting));
        node.meets(2, false);
        assertTrue(check.refusal(id, starting).getMessage().contains("a write that starts a job"));
        assertTrue(check.refusalToForward(2, id, starting).getMessage().contains("a write that starts a job"));
        assertNull(check.refusal(id, Payload.wrap(Envelope.command(id, 0, null, new byte[] {2}))));
    }

    @Test
    void theSecretIsMarkedForAllValuesOnceTheLastMemberIsUpgraded() {
        SecretRenewal renewal = new SecretRenewal(
                node,
                NodeEnvironment.REAL,
                () -> 3,
                () -> 3,
                () -> Membership.ofVoters(1, 2),
                () -> true,
                () -> false,
                () -> true);
        node.meetsAtLevel(2, HandshakeInfo.LEVEL_WORK);
        assertEquals(40, renewal.addTo(new byte[40]).length);
        node.meetsAtLevel(2, HandshakeInfo.LEVEL_ALL_VALUES);
        byte[] marked = renewal.addTo(new byte[40]);
        assertEquals(40 + Envelope.SECRET_BYTES, marked.length);
        assertArrayEquals(Envelope.allowingAllValues(marked.clone()), marked);
    }

    @Test
    void aLoneSurrogateReachesNoOlderMemberOfAnyGroup() {
        Membership members = Membership.ofVoters(1, 2);
        CommandId id = new CommandId(1, 1);
        Payload cut = Payload.wrap(Envelope.command(id, 0, null, Packer.pack(out -> out.string("\ud83d"))));
        Payload whole = Payload.wrap(Envelope.command(id, 0, null, Packer.pack(out -> out.string("\ud83d\ude00"))));
        SecretRenewal ofBeans = new SecretRenewal(node, NodeEnvironment.REAL, () -> 3, () -> 3, () -> members);
        for (SecretRenewal renewal : new SecretRenewal[] {ofBeans, null}) {
            CommandCompatibility check = new CommandCompatibility(
                            node, (command, context) -> command, new BulkCompatibility(node, () -> members, () -> true))
                    .renewing(renewal);
            node.meetsAtLevel(2, HandshakeInfo.LEVEL_WORK);
            assertInstanceOf(CommandRejectedException.class, check.refusal(id, cut));
            assertInstanceOf(CommandRejectedException.class, check.refusalToForward(2, id, cut));
            assertNull(check.refusal(id, whole));
            node.meetsAtLevel(2, HandshakeInfo.LEVEL_ALL_VALUES);
            assertNull(check.refusal(id, cut));
            assertNull(check.refusalToForward(2, id, cut));
        }
    }

    private record Service(boolean allowsAllValues) implements CommandHandler, UpgradedHandler {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return command;
        }
    }

    private Exception refusalOfCutText(boolean upgraded, boolean caughtUp) {
        Membership members = Membership.of(List.of(new Membership.Member(
                2, Membership.Standing.VOTER, false, new MemberInfo("n2", "", 9, false, false).encode())));
        CommandId id = new CommandId(1, 1);
        return new CommandCompatibility(
                        node, new Service(upgraded), new BulkCompatibility(node, () -> members, () -> true))
                .caughtUpWhen(() -> caughtUp)
                .refusal(id, Payload.wrap(Envelope.command(id, 0, null, Packer.pack(out -> out.string("\ud83d")))));
    }

    @Test
    void aServiceTrustsAnAbsentMemberOnceAStoredFactVouchesForIt() {
        assertInstanceOf(CommandRejectedException.class, refusalOfCutText(false, true));
        assertInstanceOf(NotReadyException.class, refusalOfCutText(false, false));
        assertNull(refusalOfCutText(true, true));
        node.peerAdmission().peerRegistry().onAllValuesStored();
        assertNull(refusalOfCutText(false, true));
        node.meetsAtLevel(2, HandshakeInfo.LEVEL_WORK);
        assertInstanceOf(CommandRejectedException.class, refusalOfCutText(false, true));
        assertNull(refusalOfCutText(true, true));
    }

    static final class Ring {
        final Ring self = this;
    }

    @Test
    void anArgumentWithACycleReachesNoOlderMember() {
        Membership members = Membership.ofVoters(1, 2);
        CommandCompatibility check = new CommandCompatibility(
                        node, (command, context) -> command, new BulkCompatibility(node, () -> members, () -> true))
                .renewing(new SecretRenewal(node, NodeEnvironment.REAL, () -> 0, () -> 3, () -> members));
        CommandId id = new CommandId(1, 1);
        byte[] ring =
                new Codecs().forBeans(List.of(Ring.class)).of(Ring.class, "").encode(new Ring());
        Payload envelope = Payload.wrap(Envelope.command(id, 0, null, ring));
        assertNull(check.refusal(id, envelope));
        node.meets(2, false);
        assertInstanceOf(CommandRejectedException.class, check.refusal(id, envelope));
        assertInstanceOf(CommandRejectedException.class, check.refusalToForward(2, id, envelope));
    }

    @Test
    void theLargestEntryStaysWithinTheLimit() {
        assertFalse(adds(2, 0, node.config().limits().commandSize() + Envelope.OVERHEAD_MAX));
    }
}
